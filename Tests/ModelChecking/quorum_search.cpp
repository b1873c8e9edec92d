// Breadth-first search of the quorum model. Without arguments, it runs the checks of `make model`.
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <string_view>
#include <type_traits>
#include <unordered_set>

#include "quorum_model.hpp"

// How a state was first reached: from which state, and by which of that state's steps.
struct Origin {
    uint32_t parent, step;
};

// Only 64 bits of each visited state are kept. A collision would hide a state.
static size_t fingerprint(const State& state) {
    static_assert(std::has_unique_object_representations_v<State> && sizeof(size_t) == 8);
    return std::hash<std::string_view>{}({reinterpret_cast<const char*>(&state), sizeof state});
}

// Prints the steps up to `last`, and returns the state after them.
static State replay(Model& model, const std::vector<Origin>& origins, Origin last) {
    State before = last.parent ? replay(model, origins, origins[last.parent]) : model.initial();
    Step step = model.successors(before)[last.step];
    std::printf("%s%c %s", last.parent ? "; " : "    ", 'A' + step.node, step.action);
    if (step.peer >= 0) std::printf(" %c", 'A' + step.peer);
    if (step.violation) std::printf(": %s\n", step.violation);
    return step.state;
}

// Returns whether there is a counterexample exactly if a rule is removed.
static bool check(const char* title, Bounds bounds, Rule removed = Rule::none) {
    Model model(bounds, removed);
    std::deque<State> queue{model.initial()};
    std::unordered_set<size_t> seen{fingerprint(queue.front())};
    std::vector<Origin> origins(1);
    auto report = [&](bool found) {
        bool isExpected = found == (removed != Rule::none);
        std::printf("%s: quorum of %d nodes, %s: %s trace in %zu states\n", isExpected ? "ok" : "FAILED", bounds.nodes,
                    title, found ? "a" : "no", seen.size());
        std::fflush(stdout);
        return isExpected;
    };
    for (uint32_t number = 0; !queue.empty(); number++, queue.pop_front()) {
        const std::vector<Step>& steps = model.successors(queue.front());
        for (uint32_t index = 0; index < steps.size(); index++) {
            if (steps[index].violation) {
                bool isExpected = report(true);
                replay(model, origins, {number, index});
                return isExpected;
            }
            if (!seen.insert(fingerprint(steps[index].state)).second) continue;
            queue.push_back(steps[index].state);
            origins.push_back({number, index});
        }
    }
    return report(false);
}

static bool checkAll() {
    constexpr Bounds two{.nodes = 2, .terms = 4, .powerOffs = 3, .entries = 6, .voterChanges = 3};
    constexpr Bounds three{.nodes = 3, .terms = 3, .powerOffs = 2, .entries = 5, .voterChanges = 1};
    constexpr Bounds four{.nodes = 4, .terms = 2, .powerOffs = 2, .entries = 3, .voterChanges = 1};
    bool passed = true;
    for (Bounds bounds : {two, three, four}) {
        passed &= check("all rules", bounds);
        passed &= check("without the joint quorum", bounds, Rule::jointQuorum);
        passed &= check("without proof of death", bounds, Rule::proofOfDeath);
    }
    return check("without the listed incarnation", two, Rule::listedIncarnation) && passed;
}

int main(int count, char** arguments) {
    if (count == 1) return checkAll() ? 0 : 1;
    auto bound = [&](int index, int least, int most) {
        char* end = nullptr;
        long value = count == 6 ? std::strtol(arguments[index], &end, 10) : -1;
        if (value >= least && value <= most && !*end) return int(value);
        std::fprintf(stderr, "usage: quorum [NODES(2-%d) TERMS(1-%d) POWER-OFFS ENTRIES(1-%d) VOTER-CHANGES]\n",
                     maxNodes, maxTerms, maxEntries);
        std::exit(2);
    };
    Bounds bounds{bound(1, 2, maxNodes), bound(2, 1, maxTerms), bound(3, 0, UINT8_MAX), bound(4, 1, maxEntries),
                  bound(5, 0, UINT8_MAX)};
    return check("all rules", bounds) ? 0 : 1;
}
