"""Tests the judges of fences, verdicts and idle rates without a lab."""

import json
import unittest

from .fences import Effect, FenceJudge, Window
from .idle import IdleJudge, Rates
from .lab import Sample, SetupError
from .probes import packet_kind, verdict_level
from .verdicts import false_verdicts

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


def is_false(results: str, asked: float, level: str = "ok", duration: float = 0.1) -> bool:
    """`results` has one request a second, with x for a failure. A second client is answered all the time."""
    requests = [Sample(at, ["http", "failed" if result == "x" else "ok"]) for at, result in enumerate(results)]
    requests += [Sample(at, ["tcp", "ok"]) for at in range(len(results))]
    return any(false_verdicts(sorted(requests), [Sample(asked, ["a", level, str(asked + duration)])]))


class VerdictTests(unittest.TestCase):
    def test_ok_is_false_between_detection_and_recovery(self) -> None:
        self.assertEqual([at for at in range(14) if is_false(".xxxxxxxxxxx..", at)], [6, 7, 8])

    def test_an_outage_that_has_not_ended_counts(self) -> None:
        self.assertTrue(is_false("xxxxxxxxxxxx", 7))

    def test_an_answer_ends_the_outage(self) -> None:
        self.assertFalse(any(is_false("xxxxxx.xxxxxx", at) for at in range(13)))

    def test_other_levels_pass(self) -> None:
        self.assertFalse(any(is_false("xxxxxxxxxxxx", 7, level) for level in ("warning", "critical", "unknown")))

    def test_a_slow_command_may_report_the_recovery(self) -> None:
        self.assertFalse(is_false("xxxxxxxxxxxx..", 7, duration=6))

    def test_lingering_warnings_count_as_ok(self) -> None:
        def level(reported: str, *messages: str) -> str:
            verdict = {"level": reported, "problems": [{"message": message} for message in messages]}
            return verdict_level(json.dumps(verdict).encode())

        restarted = "haven-proxy was restarted once within 10 minutes"
        self.assertEqual(level("ok"), "ok")
        self.assertEqual(level("warning", restarted), "ok")
        self.assertEqual(level("warning", restarted, "node a is OFFLINE"), "warning")
        self.assertEqual(level("critical", restarted), "critical")
        self.assertEqual(verdict_level(b""), "unknown")


IDLE: dict[str, float] = {"heartbeats": 30, "probes": 6, "bmc": 0, "wake-ups": 100}


def rates(**changes: dict[str, float]) -> Rates:
    return {host: IDLE | changes.get(host, {}) for host in HOSTS}


def restless(*windows: Rates) -> list[str]:
    judge = IdleJudge([rates(a=dict.fromkeys(IDLE, 999)), rates()])
    return [kind for kind, found in judge.violations(windows).items() if found]


class IdleTests(unittest.TestCase):
    def test_one_host_that_stays_busy_is_a_violation(self) -> None:
        for kind, rate in (("heartbeats", 70), ("probes", 26), ("bmc", 2), ("wake-ups", 250)):
            self.assertEqual(restless(*[rates(b={kind: rate})] * 3), [kind])

    def test_bursts_and_moved_roles_pass(self) -> None:
        self.assertEqual(restless(rates(a={"bmc": 9}), rates(a={"wake-ups": 900})), [])
        self.assertEqual(restless(rates(a={"probes": 14}, b={"probes": 2}, c={"probes": 2})), [])

    def test_the_first_idle_window_ends_the_measurement(self) -> None:
        windows = iter([rates()] * 3)
        IdleJudge([rates()]).violations(windows)
        self.assertEqual(len(list(windows)), 2)

    def test_what_was_not_measured_is_not_idle(self) -> None:
        self.assertEqual(restless(rates() | {"c": {}}), list(IDLE))
        self.assertRaises(SetupError, IdleJudge, [rates() | {"c": {}}])
        self.assertRaises(SetupError, IdleJudge, [dict.fromkeys(HOSTS, IDLE | {"wake-ups": 0})])

    def test_packets_are_classified(self) -> None:
        arp, ipv4, ipv6 = "0806" + "00" * 18, "0800" + "00" * 9, "86dd" + "00" * 6
        for interface, content, kind in (
            ("eth0", arp + "0000", "probes"),
            ("eth0", arp + "02ee", None),
            ("lo", arp + "0000", None),
            ("eth0", ipv4 + "01", "probes"),
            ("eth0", ipv6 + "3a", "probes"),
            ("eth0", ipv4 + "11", "probes"),
            ("eth0", ipv6 + "06", None),
            ("eth1", ipv4 + "11", "heartbeats"),
            ("eth2", ipv4 + "11", "bmc"),
            ("eth2", ipv4 + "06", "bmc"),
        ):
            self.assertEqual(packet_kind(interface, bytes(12) + bytes.fromhex(content)), kind, content)
