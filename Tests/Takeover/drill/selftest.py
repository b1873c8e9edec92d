"""Tests the drill's decisions, which need no lab. `make test` runs it."""

import re
import tempfile
import unittest
from pathlib import Path

from endure.lab import Sample, SetupError

from . import comparison, plan
from .harm import Harm, compare, longest_outage, time_with_two_owners, time_with_two_writers
from .prediction import has_continued, scenario
from .results import KNOWN_LIMITS, Results, table
from .sites import SITES
from .standby import campaign as standby
from .standby.outcome import Outcome
from .standby.outcome import table as standby_table

CONTROLLERS, PAIR = SITES[0], SITES[-1]
CELL = plan.select(PAIR, ["power/off@holder"])[0]


class StandbyTests(unittest.TestCase):
    def test_each_missed_target_fails_the_run(self) -> None:
        good = {f"named{n}": Outcome(objection="no disk") for n in range(9)}
        good |= {"doubt": Outcome(doubt="differs"), "healthy": Outcome(has_served=True, doubt="differs")}
        self.assertEqual(standby_table(good)[1], 0)
        for bad in (
            Outcome(),
            Outcome(doubt="differs"),
            Outcome(has_served=True, warning="HAVEN WARNING"),
            Outcome(has_served=True, changes="/var/log/app"),
        ):
            self.assertEqual(standby_table(good | {"bad": bad})[1], 1, bad)
        self.assertEqual(standby_table(good | {"broken": Outcome(error="no lab")})[1], 2)

    def test_an_unknown_name_is_refused(self) -> None:
        self.assertEqual(list(standby.select(["nginx"], ["route"])), ["nginx/route"])
        with self.assertRaisesRegex(SetupError, "there is no defect rout;"):
            standby.select([], ["rout"])


class ComparisonTests(unittest.TestCase):
    def test_a_cell_has_medians_and_the_harm_of_any_run(self) -> None:
        runs = [Harm(9, 70, cut=3, owners=0.5), Harm(1, 5, cut=0, fenced=1, owners=20), Harm(2, 1, cut=1, fenced=1)]
        self.assertEqual(comparison.summary(runs), "2.0 s, 5 failed, 1 cut, two owners in 1 of 3, fenced in 2 of 3")
        self.assertEqual(comparison.summary([Harm(0.14, operator=True)] * 3), "0.1 s, 0 failed, needs an operator")

    def test_the_table_needs_all_runs_of_one_build(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            stored = self.equal_runs(directory)
            self.assertEqual(comparison.Report(stored).full().count("1.0 s"), 64)
            cell = comparison.COLUMNS[-1].cell(*comparison.EVENTS[-1][1:])
            for build, runs, message in (("one", 2, "has 2 of 3 runs"), ("two", 3, "several builds")):
                stored[True].store(cell, build, [Harm(1)] * runs)
                with self.assertRaisesRegex(SetupError, message):
                    comparison.Report(stored)

    def test_the_short_table_shows_where_haven_is_furthest_behind(self) -> None:
        for title, fault, target in comparison.EVENTS:
            with tempfile.TemporaryDirectory() as directory:
                stored = self.equal_runs(directory)
                stored[True].store(comparison.COLUMNS[-1].cell(fault, target), "one", [Harm(2)] * 3)
                rows = [line.split(" | ")[0][2:] for line in comparison.Report(stored).short().splitlines()[3:-3]]
                others = [each for each in comparison.HEADLINES if each != title]
                self.assertCountEqual(rows, [*others, f"{title} (Haven's worst)"])

    @staticmethod
    def equal_runs(directory: str) -> dict[bool, Results]:
        stored = comparison.load(Path(directory))
        for column in comparison.COLUMNS:
            for _, fault, target in comparison.EVENTS:
                stored[column.with_haven].store(column.cell(fault, target), "one", [Harm(1)] * 3)
        return stored


class VerdictTests(unittest.TestCase):
    def test_outages_may_differ_by_two_seconds(self) -> None:
        for outage, verdict in ((0.9, "better"), (1, "same"), (5, "same"), (5.1, "worse")):
            self.assertEqual(compare(Harm(3), [Harm(outage)] * 2)[0], verdict)

    def test_a_new_kind_of_harm_outweighs_a_shorter_outage(self) -> None:
        self.assertEqual(compare(Harm(9, failed=9), [Harm(1, failed=1, cut=1)] * 2), ("worse", "cut"))

    def test_a_worse_run_counts_only_if_it_repeats(self) -> None:
        for runs, code in (([Harm(9)], 2), ([Harm(9), Harm()], 0), ([Harm(9), Harm(fenced=1)], 1), ([], 2)):
            self.assertEqual(table([(CELL, Harm(), runs)])[1], code)
        self.assertEqual(table([(CELL, None, [Harm()])])[1], 2)

    def test_one_run_with_lost_writes_or_two_writers_fails(self) -> None:
        for kind, harm in (("lost", Harm(lost=1)), ("lost", Harm(lost=None)), ("writers", Harm(writers=1))):
            for runs in ([harm], [harm, Harm()], [Harm(9), harm]):
                self.assertEqual(compare(Harm(), runs), ("worse", kind))
                self.assertEqual(table([(CELL, Harm(), runs)])[1], 1)

    def test_a_known_limit_still_fails_and_hides_no_other_fault(self) -> None:
        cell = plan.select(PAIR, ["network/cables-briefly@holder"])[0]
        known = (cell, Harm(), [Harm(cut=1)] * 2)
        text, code = table([known, (CELL, Harm(), [Harm()])])
        self.assertEqual((text.splitlines()[-1], code), ("Known limits: 1; nothing else failed", 1))
        for other in (
            (cell, Harm(), [Harm(9, cut=1)] * 2),
            (cell, Harm(), [Harm(cut=1), Harm(cut=1, lost=1)]),
            (CELL, Harm(), [Harm(cut=1)] * 2),
            (CELL, Harm(), [Harm(false_ok=True)]),
            (CELL, None, [Harm()]),
        ):
            self.assertNotIn("nothing else", table([known, other])[0], other)

    def test_the_manual_names_every_known_limit(self) -> None:
        page = (Path(__file__).parents[3] / "docs/reference/limits.md").read_text()
        patterns = re.findall(r"`(\w+/[\w@-]+)`", page.partition("## Where the old stack does better")[2])
        named = {cell.name for site in SITES for cell in plan.select(site, patterns or ["none"])}
        self.assertEqual(set(KNOWN_LIMITS) - named, set())

    def test_amounts_count_in_both_directions(self) -> None:
        some = Harm(failed=1, cut=1, lost=1, owners=1, writers=1, fenced=1)
        similar = Harm(failed=28, cut=1, lost=1, owners=2, writers=1.5, fenced=1)
        more = Harm(failed=29, cut=2, lost=2, owners=2.1, writers=2, fenced=2)
        kinds = "cut, failed, fenced, lost, owners, writers"
        self.assertEqual([compare(some, [similar]), compare(similar, [some])], [("same", "")] * 2)
        self.assertEqual([compare(some, [more] * 2), compare(more, [some])], [("worse", kinds), ("better", kinds)])

    def test_a_new_kind_of_harm_has_no_tolerance(self) -> None:
        self.assertEqual(compare(Harm(), [Harm(failed=1, owners=0.03)] * 2), ("worse", "failed, owners"))

    def test_an_unreadable_database_is_never_in_favour_of_haven(self) -> None:
        self.assertEqual(compare(Harm(), [Harm(lost=None)] * 2), ("worse", "lost"))
        self.assertEqual(compare(Harm(lost=None), [Harm(lost=1)] * 2), ("worse", "lost"))
        self.assertEqual(compare(Harm(lost=1), [Harm(lost=None)] * 2), ("worse", "lost"))
        self.assertEqual(compare(Harm(lost=None), [Harm()]), ("same", ""))


class PredictionTests(unittest.TestCase):
    def test_losses_of_nodes_and_of_whole_networks_are_predicted(self) -> None:
        found = [scenario(cell) for cell in plan.select(CONTROLLERS, ["power/off", "network/heartbeat"])]
        self.assertEqual(
            [" ".join(each) for each in found if each],
            ["node ctl1", "node ctl2", "node ctl3", "all-but-one ctl1", "all-but-one ctl3", "network 10.99.1.0/24"],
        )

    def test_every_endpoint_must_answer_just_before_the_repair(self) -> None:
        requests = [Sample(5, ["b", "ok"]), Sample(19, ["a", "ok"]), Sample(19, ["b", "no"]), Sample(21, ["b", "ok"])]
        self.assertEqual([has_continued(requests, each, 20) for each in (["a"], ["a", "b"])], [True, False])

    def test_a_wrong_verdict_or_prediction_fails_the_drill(self) -> None:
        for harm in (Harm(false_ok=True), Harm(false_warning=True), Harm(predicted=True, mispredicted=True)):
            self.assertEqual(table([(CELL, Harm(), [harm])])[1], 1)


class TraceTests(unittest.TestCase):
    def test_an_outage_lasts_until_the_end_and_needs_no_failed_request(self) -> None:
        requests = [Sample(1, ["a", "ok"]), Sample(3, ["a", "ok"]), Sample(6, ["a", "failed"])]
        self.assertEqual(longest_outage(requests, ["a"], 0, 10), 7)
        self.assertEqual(longest_outage(requests, ["a", "silent"], 0, 10), 10)

    def test_a_handover_is_not_an_overlap(self) -> None:
        writes = [Sample(n / 10, ["a" if n < 12 else "b"]) for n in range(30)]
        self.assertEqual(time_with_two_writers(writes), 0)
        self.assertEqual(time_with_two_writers([*writes, Sample(1.7, ["a"])]), 1)
        replies = [Sample(n, ["ip", str(n), "a" if n < 4 else "b"]) for n in range(8)]
        self.assertEqual(time_with_two_owners(replies), 0)
        self.assertEqual(time_with_two_owners(replies + [Sample(n, ["ip", str(n), "a"]) for n in range(8)]), 0.1)


class PlanTests(unittest.TestCase):
    def test_a_fault_meets_every_target(self) -> None:
        hosts = [" ".join(cell.events[0].hosts) for cell in plan.select(CONTROLLERS, ["power/off"])]
        self.assertEqual(hosts, ["ctl1", "ctl2", "ctl3", "ctl2 ctl3", "ctl1 ctl2", "ctl1 ctl2 ctl3"])
        self.assertEqual(plan.select(PAIR, ["power/off-with-bmc", "power/of"]), [])

    def test_a_sample_repeats_and_its_cells_can_be_selected(self) -> None:
        cells = plan.select(CONTROLLERS, [])
        drawn = plan.sample(cells, 1, 6)
        self.assertEqual(drawn, plan.sample(cells, 1, 6))
        self.assertNotEqual(drawn, plan.sample(cells, 2, 6))
        self.assertEqual(sorted(len(cell.events) for cell in drawn), [1, 1, 1, 1, 2, 2])
        self.assertEqual(plan.select(CONTROLLERS, [cell.name.split()[1] for cell in drawn]), drawn)

    def test_only_the_same_build_resumes(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            path, runs = Path(directory, "results"), [Harm(1.5, lost=None, operator=True), Harm()]
            Results(path).store(CELL, "one", runs)
            self.assertEqual((Results(path).runs(CELL, "one"), Results(path).runs(CELL, "two")), (runs, []))
            path.write_text(path.read_text() + "<<<<<<< HEAD\n")
            self.assertRaisesRegex(SetupError, "results:2: ", Results, path)
