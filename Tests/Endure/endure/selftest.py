"""Tests the judge of fences without a lab."""

import unittest

from .fences import Effect, FenceJudge, Window

HOSTS = ["a", "b", "c"]


def cut(begin: float, end: float) -> Window:
    return Window(Effect.CUT, ["a"], begin, end, ("b", "c"))


def fenceable(at: float, *windows: Window) -> str:
    return "".join(host for host in HOSTS if FenceJudge(HOSTS, list(windows)).objection(host, at) is None)


class FenceJudgeTests(unittest.TestCase):
    def test_only_after_the_grace_and_before_the_return(self) -> None:
        self.assertEqual([fenceable(at, cut(0, 9)) for at in (1, 4.5, 6, 10, 12)], ["", "", "a", "a", ""])

    def test_short_faults_add_up_only_without_a_break(self) -> None:
        self.assertEqual(fenceable(5.7, cut(0, 3)), "")
        self.assertEqual(fenceable(5.7, cut(0, 3), cut(3, 6)), "a")
        self.assertEqual(fenceable(9, cut(0, 2), cut(6, 9)), "")

    def test_either_half_may_win(self) -> None:
        self.assertEqual(fenceable(19, Window(Effect.FENCED, ["c"], 0, 20), cut(10, 20)), "abc")
        self.assertEqual(fenceable(19, Window(Effect.FROZEN, ["c"], 10, 11), cut(10, 20)), "a")

    def test_faults_that_justify_no_fence(self) -> None:
        for window in (
            Window(Effect.CUT, HOSTS, 0, 9, tuple(HOSTS)),
            Window(Effect.CUT, ["a"], 0, 9, ("b",)),
            Window(Effect.SLOW_DISK, HOSTS, 0, 9),
            Window(Effect.STALLED, ["a"], 0, 9),
            Window(Effect.LEFT, ["a"], 0, 9),
            Window(Effect.KILLED, ["a"], 0, 0),
            Window(Effect.BMC_DEAD, ["a"], 0, 9),
        ):
            self.assertEqual([fenceable(at, window) for at in (1, 6, 10)], [""] * 3, window)

    def test_a_node_that_is_off_gets_no_grace(self) -> None:
        self.assertEqual([fenceable(at, Window(Effect.OFF, ["a"], 0, 1)) for at in (2, 9)], ["a", ""])

    def test_one_loss_justifies_one_fence(self) -> None:
        self.assertEqual([fenceable(at, cut(0, 30), Window(Effect.FENCED, ["a"], 6, 8)) for at in (6, 20)], ["a", ""])

    def test_a_fence_is_carried_through_only_if_it_can_have_reached_the_bmc(self) -> None:
        self.assertEqual(fenceable(19, cut(0, 9), Window(Effect.BMC_LOSSY, ["a"], 0, 18)), "a")
        self.assertEqual(fenceable(19, cut(0, 9), Window(Effect.BMC_DEAD, ["a"], 0, 18)), "")
