"""Tests the judges of fences, verdicts, idle rates and the guarantees without a lab."""

import json
import subprocess
import unittest
from collections.abc import Sequence
from unittest import mock

from .fences import Effect, FenceJudge, Window
from .idle import IdleJudge, Rates
from .inspection import without_branch_restarts
from .lab import Lab, Sample, SetupError
from .ledger import losses
from .probes import VIPS, packet_kind, verdict_level
from .recovery import DeadEnd, Operator, await_service
from .rows import Action, RowJudge, Write
from .traces import second_holders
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


def may_lose(*actions: Action, splits: Sequence[Window] = (), declared: str = "", later: Sequence[Write] = ()) -> bool:
    """The primary a alone has row 7, acknowledged at 10 s. b has run since 0 s. A declaration is made at 15 s."""
    lost = Write(10, 7, ["a"])
    history = [Action(0, "b", "start", 0), Action(1, "a", "promote", 0), *actions]
    declarations = [Window(Effect.OFF, list(declared), 15, 16)]
    return RowJudge([lost, *later], history, splits, declarations).objection(lost) is None


class RowTests(unittest.TestCase):
    DEMOTION: Action = Action(12, "a", "demote", 7)
    RESTART: Action = Action(13, "b", "start", 6)
    PROMOTION: Action = Action(20, "b", "promote", 6)

    def test_a_crash_excuses_only_what_a_running_replica_lacked(self) -> None:
        self.assertTrue(may_lose(self.PROMOTION))
        self.assertFalse(may_lose(self.RESTART, self.PROMOTION))
        self.assertFalse(may_lose(self.PROMOTION._replace(last_row=7)))
        self.assertFalse(may_lose())

    def test_a_demotion_loses_only_what_was_written_in_a_split(self) -> None:
        self.assertFalse(may_lose(self.DEMOTION, self.PROMOTION))
        self.assertTrue(may_lose(self.DEMOTION, self.PROMOTION, splits=[cut(9, 11)]))
        self.assertFalse(may_lose(self.DEMOTION, self.PROMOTION, splits=[cut(2, 4)]))

    def test_all_holders_must_be_declared_off_before_the_promotion(self) -> None:
        stale = (self.DEMOTION, self.RESTART, self.PROMOTION)
        self.assertEqual([may_lose(*stale, declared=hosts) for hosts in ("", "a", "c")], [False, True, False])
        self.assertFalse(may_lose(*stale, declared="a", later=[Write(11, 8, ["a", "c"])]))
        self.assertFalse(may_lose(self.DEMOTION, self.RESTART, self.PROMOTION._replace(at=14), declared="a"))


class ChangeTests(unittest.TestCase):
    def test_a_lost_change_needs_an_exception_and_a_finding(self) -> None:
        for discardable, reported, violations in (({2}, {2}, 0), ({2}, {4}, 1), ({4}, {2}, 1)):
            self.assertEqual(len(list(losses({2: True, 4: True}, {4}, discardable, reported))), violations)


class CrashTests(unittest.TestCase):
    def test_an_announcement_excuses_one_orderly_exit(self) -> None:
        notice = "the cluster continues on another branch of the log: the agent restarts on it"
        ended, killed = "the agent ended (exit code 1)", "the agent ended (signal 11)"
        self.assertEqual(without_branch_restarts([ended, notice, "x", ended, ended]), [ended, notice, "x", ended])
        self.assertEqual(without_branch_restarts([notice, killed, ended]), [notice, killed, ended])


def is_overlap(
    seconds: float, address: str = VIPS[0], split: float = 0, rule: bool = True, alone: float = 0, pause: float = 0
) -> bool:
    """One host answers from 10 s on, and a second one `alone` later; a split and a pause also begin at 10 s."""
    probes = range(int(10 * seconds) + 1)
    replies = [
        Sample(10 + number / 10, [address, str(number), host])
        for number in probes
        for host in ("ab" if number >= 10 * alone else "a")
    ]
    pauses = [Window(Effect.FROZEN, ["a"], 10, 10 + pause)] if pause else []
    return any(second_holders(replies, [cut(10, 10 + split)] if split else [], pauses, rule))


class AddressTests(unittest.TestCase):
    def test_last_node_serves_bounds_the_overlap_after_a_collision_or_a_split(self) -> None:
        self.assertEqual([is_overlap(seconds) for seconds in (0.5, 0.8)], [False, True])
        self.assertEqual([is_overlap(seconds, split=9) for seconds in (9.5, 9.9)], [False, True])
        self.assertEqual([is_overlap(seconds, pause=9) for seconds in (3.7, 4.0)], [False, True])

    def test_no_node_starts_an_address_that_answers(self) -> None:
        self.assertTrue(is_overlap(1, alone=1))
        self.assertTrue(is_overlap(4, alone=4, pause=3))

    def test_fencing_allows_nothing(self) -> None:
        self.assertTrue(is_overlap(0, split=9, rule=False))
        self.assertTrue(is_overlap(0, split=9, address=VIPS[1]))


def recovery(*asked: str, powered: str = "a", needed: str = "", text: bool = True, is_allowed: bool = True) -> str:
    """The status asks for each name in turn. Returns the dead end, unless the nodes `needed` get confirmed."""
    pending, confirmed = list(asked), set()

    def haven(_host: str, command: str, _timeout: int = 0) -> subprocess.CompletedProcess[str]:
        line = f"haven stonith confirm {pending[0]} --yes"
        if f"haven {command}" == line:
            confirmed.add(pending.pop(0))
        return subprocess.CompletedProcess(command, 0, line if text else "", "")

    lab = mock.Mock(Lab, haven=haven, powered=lambda: list(powered))
    lab.query = lambda _, command: {"level": 7} if command == "status" else {"confirmable": pending[:1]}
    with (
        mock.patch("endure.recovery.check_service", lambda *_: iter(set(needed) - confirmed)),
        mock.patch("endure.recovery.pause"),
        mock.patch("endure.recovery.time.monotonic", side_effect=range(100)),
    ):
        try:
            await_service(lab, (), Operator(lab, "stonith confirm", []) if is_allowed else None, 10)
        except DeadEnd as error:
            return str(error)
    return ""


class OperatorTests(unittest.TestCase):
    def test_the_operator_confirms_as_often_as_the_status_asks(self) -> None:
        self.assertEqual(recovery("b", "c", needed="bc"), "")

    def test_dead_ends(self) -> None:
        self.assertIn("was not asked", recovery(needed="b"))
        self.assertIn("ran `haven stonith confirm b --yes`", recovery("b", needed="bc"))
        self.assertIn("did not find", recovery("b", needed="b", text=False))
        self.assertIn("which is on", recovery("b", needed="b", powered="ab"))
        self.assertIn("no need for an operator", recovery("b", needed="b", is_allowed=False))
        self.assertIn("all nodes powered off", recovery(needed="b", powered=""))
