"""Checks that an excuse is no wider than its cause; make test runs this."""

import unittest

from sequences.state import Fact

from .corrections import FAILED_MOVE, KEPT_MOVE, correction, half_upgraded_correction
from .judge import Difference
from .script import Outcome, Step, View


def failed_move(message: str, before: frozenset[Fact] = frozenset()) -> Difference:
    step = Step("haven resource move shop")
    return Difference("fails", step, View(), View(before), Outcome(0, View()), Outcome(1, View(before), message))


class CorrectionTests(unittest.TestCase):
    def test_a_move_may_fail_half_upgraded_only_if_it_needed_a_constraint(self) -> None:
        undone = failed_move("shop could not be moved to ctl2")
        self.assertEqual(half_upgraded_correction(undone, {KEPT_MOVE}), FAILED_MOVE)
        self.assertIsNone(half_upgraded_correction(undone, set()))
        self.assertIsNone(half_upgraded_correction(failed_move("there is no leader"), {KEPT_MOVE}))
        self.assertIsNone(correction("f804b3f4", undone))

    def test_a_move_may_be_refused_only_for_the_member_that_stays_disabled(self) -> None:
        message = "no other node could run web; see haven why web"
        self.assertIsNotNone(correction("f804b3f4", failed_move(message, frozenset({("disabled", "web")}))))
        self.assertIsNone(correction("f804b3f4", failed_move(message, frozenset({("disabled", "data")}))))
