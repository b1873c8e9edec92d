// Raft with rules 4.2-a and 4.2-b: joint voter changes, and exactly half of the voters as a quorum.
//
// Votes and acknowledgements can be counted at any later time, and any message can be lost. Every node knows of every
// incarnation that has ended, which is more than fences and clean leaves prove. A leader may remove live voters.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <vector>

constexpr int maxNodes = 4, maxTerms = 5, maxEntries = 6, maxIncarnation = 3;

struct Bounds {
    int nodes, terms, powerOffs, entries, voterChanges;
};

enum class Rule { none, jointQuorum, listedIncarnation, proofOfDeath };

// One bit for each node.
using NodeSet = uint8_t;

// The listed incarnation of each node in two bits; 0 for a node that is no voter.
struct Voters {
    uint8_t bits;

    int incarnation(int node) const { return bits >> 2 * node & 3; }
    Voters with(int node, int incarnation) const {
        return {uint8_t((bits & ~(3 << 2 * node)) | incarnation << 2 * node)};
    }
    bool operator==(const Voters&) const = default;
};

struct Entry {
    uint8_t term;
    Voters voters;  // Empty in an ordinary entry.

    bool operator==(const Entry&) const = default;
};

// Indexes start at 1.
struct Log {
    std::array<Entry, maxEntries> entries;
    uint8_t size;

    const Entry& at(int index) const { return entries[index - 1]; }
    int lastTerm() const { return at(size).term; }
    void append(Entry entry) { entries[size++] = entry; }
    bool isPrefixOf(const Log& other) const {
        return size <= other.size && std::equal(entries.begin(), entries.begin() + size, other.entries.begin());
    }
    Log prefix(int length) const {
        Log result{};
        for (int index = 1; index <= length; index++) result.append(at(index));
        return result;
    }
    // The index of the newest voter set up to `index`; 0 if there is none.
    int votersIndex(int index) const {
        while (index > 0 && !at(index).voters.bits) index--;
        return index;
    }
    Voters voters() const { return at(votersIndex(size)).voters; }
};

enum class Role : uint8_t { off, follower, candidate, leader };

struct Node {
    // On disk.
    uint8_t incarnation, term, committedVoters;
    NodeSet votedFor;
    Log log;
    // In memory.
    Role role;
    uint8_t commit;
    NodeSet votes;
    std::array<uint8_t, maxNodes> match;

    bool isUp() const { return role != Role::off; }
    void become(Role next) {
        role = next;
        votes = 0;
        match = {};
    }
    void learnTerm(uint8_t newer) {
        if (newer <= term) return;
        term = newer;
        votedFor = 0;
        become(Role::follower);
    }
    void learnCommit(uint8_t index) {
        commit = std::max(commit, index);
        committedVoters = std::max<int>(committedVoters, log.votersIndex(commit));
    }
};

struct State {
    std::array<Node, maxNodes> nodes;
    uint8_t powerOffs, voterChanges;
    // Only the invariants read these.
    Log committed;
    std::array<NodeSet, maxTerms + 1> leaders;
};

struct Step {
    State state;
    int node;
    const char* action;
    int peer = -1;
    const char* violation = nullptr;
};

class Model {
public:
    Model(Bounds bounds, Rule removed) : bounds(bounds), removed(removed) {}

    // All nodes vote, and the first one leads term 1.
    State initial() const {
        State state{};
        Voters voters{};
        for (int id = 0; id < bounds.nodes; id++) voters = voters.with(id, 1);
        state.committed.append({1, voters});
        state.leaders[1] = 1;
        for (int id = 0; id < bounds.nodes; id++) {
            Node& node = state.nodes[id];
            node.incarnation = node.term = node.votedFor = 1;
            node.log = state.committed;
            node.role = id == 0 ? Role::leader : Role::follower;
            node.learnCommit(1);
            state.nodes[0].match[id] = 1;
        }
        return state;
    }

    // The result is valid until the next call.
    const std::vector<Step>& successors(const State& state) {
        steps.clear();
        for (int id = 0; id < bounds.nodes; id++) {
            Role role = state.nodes[id].role;
            switchPower(state, id);
            if (role == Role::follower || role == Role::candidate) stand(state, id);
            if (role == Role::candidate) win(state, id);
            for (int peer = 0; peer < bounds.nodes; peer++) {
                if (role == Role::leader) changeVoter(state, id, peer);
                if (peer == id || !state.nodes[peer].isUp() || state.nodes[peer].term > state.nodes[id].term) continue;
                if (role == Role::candidate) requestVote(state, id, peer);
                if (role == Role::leader) replicate(state, id, peer);
            }
            if (role != Role::leader) continue;
            for (int index = state.nodes[id].commit + 1; index <= state.nodes[id].log.size; index++) {
                commit(state, id, index);
            }
            write(state, id);
        }
        return steps;
    }

private:
    Bounds bounds;
    Rule removed;
    std::vector<Step> steps;

    // Rule 4.2-b.
    bool isQuorumOf(Voters voters, const State& state, int counter, NodeSet supporters) const {
        int lead = 0;
        bool areOthersDead = true;
        for (int id = 0; id < bounds.nodes; id++) {
            if (!voters.incarnation(id)) continue;
            bool supports = supporters >> id & 1;
            lead += supports ? 1 : -1;
            int newestDead = state.nodes[id].incarnation - state.nodes[id].isUp();
            if (!supports && newestDead < voters.incarnation(id)) areOthersDead = false;
        }
        if (lead != 0) return lead > 0;
        bool isListed = voters.incarnation(counter) == state.nodes[counter].incarnation;
        return (isListed || removed == Rule::listedIncarnation) && (areOthersDead || removed == Rule::proofOfDeath);
    }

    // Rule 4.2-a.
    bool isQuorum(const State& state, int counter, NodeSet supporters) const {
        const Node& node = state.nodes[counter];
        if (!isQuorumOf(node.log.voters(), state, counter, supporters)) return false;
        int newest = node.log.votersIndex(node.log.size);
        if (newest <= node.committedVoters || removed == Rule::jointQuorum) return true;
        return isQuorumOf(node.log.at(node.log.votersIndex(newest - 1)).voters, state, counter, supporters);
    }

    void switchPower(State state, int id) {
        Node& node = state.nodes[id];
        if (node.isUp() && state.powerOffs < bounds.powerOffs) {
            state.powerOffs++;
            node.become(Role::off);
            node.commit = node.committedVoters;
            steps.push_back({state, id, "loses power"});
        } else if (!node.isUp() && node.incarnation < maxIncarnation) {
            node.incarnation++;
            node.become(Role::follower);
            steps.push_back({state, id, "boots"});
        }
    }

    void stand(State state, int id) {
        Node& node = state.nodes[id];
        if (node.term == bounds.terms || !node.log.voters().incarnation(id)) return;
        node.term++;
        node.become(Role::candidate);
        node.votes = node.votedFor = 1 << id;
        steps.push_back({state, id, "stands"});
    }

    void requestVote(State state, int id, int peer) {
        Node &candidate = state.nodes[id], &voter = state.nodes[peer];
        voter.learnTerm(candidate.term);
        bool isUpToDate =
            std::pair(candidate.log.lastTerm(), candidate.log.size) >= std::pair(voter.log.lastTerm(), voter.log.size);
        bool grants = isUpToDate && (!voter.votedFor || voter.votedFor == 1 << id);
        if (grants) {
            voter.votedFor = 1 << id;
            candidate.votes |= 1 << peer;
        }
        steps.push_back({state, peer, grants ? "votes for" : "refuses", id});
    }

    static void append(State& state, int id, Voters voters) {
        Node& leader = state.nodes[id];
        leader.log.append({leader.term, voters});
        leader.match[id] = leader.log.size;
    }

    void win(State state, int id) {
        Node& node = state.nodes[id];
        if (node.log.size == bounds.entries || !isQuorum(state, id, node.votes)) return;
        const char* violation = nullptr;
        state.leaders[node.term] |= 1 << id;
        if (std::popcount(state.leaders[node.term]) > 1) violation = "two leaders in one term";
        if (node.term > state.committed.lastTerm() && !state.committed.isPrefixOf(node.log)) {
            violation = "a leader lacks a committed entry";
        }
        node.become(Role::leader);
        append(state, id, {});
        steps.push_back({state, id, "wins", -1, violation});
    }

    void replicate(State state, int id, int peer) {
        Node &leader = state.nodes[id], &follower = state.nodes[peer];
        follower.learnTerm(leader.term);
        follower.become(Role::follower);
        if (!leader.log.isPrefixOf(follower.log)) follower.log = leader.log;
        follower.learnCommit(leader.commit);
        leader.match[peer] = leader.log.size;
        steps.push_back({state, id, "replicates to", peer});
    }

    void commit(State state, int id, int index) {
        Node& leader = state.nodes[id];
        NodeSet holders = 0;
        for (int peer = 0; peer < bounds.nodes; peer++) holders |= (leader.match[peer] >= index) << peer;
        if (leader.log.at(index).term != leader.term || !isQuorum(state, id, holders)) return;
        leader.learnCommit(index);
        Log prefix = leader.log.prefix(index);
        if (state.committed.isPrefixOf(prefix)) state.committed = prefix;
        const char* violation = prefix.isPrefixOf(state.committed) ? nullptr : "two entries committed at one index";
        steps.push_back({state, id, "commits", -1, violation});
    }

    // One ordinary entry after each voter set keeps the search small.
    void write(State state, int id) {
        const Log& log = state.nodes[id].log;
        if (log.size == bounds.entries || log.votersIndex(log.size) != log.size) return;
        append(state, id, {});
        steps.push_back({state, id, "appends an entry"});
    }

    void changeVoter(const State& state, int id, int peer) {
        const Node &leader = state.nodes[id], &subject = state.nodes[peer];
        const Log& log = leader.log;
        if (log.size == bounds.entries || state.voterChanges == bounds.voterChanges) return;
        if (leader.commit < log.votersIndex(log.size) || log.at(leader.commit).term != leader.term) return;
        auto propose = [&](int incarnation, const char* action) {
            State next = state;
            next.voterChanges++;
            append(next, id, log.voters().with(peer, incarnation));
            steps.push_back({next, id, action, peer});
        };
        int listed = log.voters().incarnation(peer);
        if (listed && peer != id) propose(0, "removes");
        if (subject.isUp() && listed != subject.incarnation && leader.match[peer] == log.size) {
            propose(subject.incarnation, "lists");
        }
    }
};
