"""Checks that the runner cannot report a broken run as passed: python3 -m unittest testrunner.selftest, in .ci."""

import json
import re
import unittest

from .plan import Job, Kind, plan
from .results import read_events
from .summary import summarize
from .targets import declared_tests, needed_targets

FIRST, SECOND = "M.S/`first`()", "M.S/`second`()"
JOB = Job("M.", Kind.WAIT, (FIRST, SECOND), ("M.",))


def event(kind, test, text="", **more):
    payload = {"kind": kind, "testID": test + "/S.swift:1:1", "messages": [{"text": text}], **more}
    return json.dumps({"kind": "event", "payload": payload})


def closing(lines, abnormal_end=None, is_root=True, requires_data=False):
    report, passed = summarize([read_events(JOB, lines, abnormal_end)], is_root, requires_data)
    return report[-1], passed


def skip(reason):
    return [event("testEnded", FIRST), event("testSkipped", SECOND, f'Test "second" skipped: "{reason}"')]


class RunnerTests(unittest.TestCase):
    def test_tests_that_end_pass(self):
        lines = [event("testEnded", FIRST), event("testEnded", SECOND)]
        self.assertEqual(closing(lines), ("2 passed, 0 failed, 0 skipped", True))
        self.assertEqual(closing(lines, "exit code 1"), ("2 passed, 1 failed, 0 skipped", False))

    def test_an_issue_fails_its_test(self):
        issue = event("issueRecorded", FIRST, issue={"isKnown": False})
        lines = [issue, event("testEnded", FIRST), event("testEnded", SECOND)]
        self.assertEqual(closing(lines), ("1 passed, 1 failed, 0 skipped", False))

    def test_a_long_expression_does_not_hide_the_comment(self):
        messages = [{"text": "47, " * 1000}, {"text": "the cause"}]
        issue = event("issueRecorded", FIRST, issue={"isKnown": False}, messages=messages)
        report, _ = summarize([read_events(JOB, [issue], None)], True, False)
        self.assertIn("the cause", "".join(report))

    def test_a_crash_fails_the_unfinished_tests(self):
        lines = [event("testEnded", FIRST), '{"kind":"ev']
        self.assertEqual(closing(lines, "ended by SIGILL"), ("1 passed, 1 failed, 0 skipped", False))

    def test_root_may_skip_only_for_listed_reasons(self):
        self.assertEqual(closing(skip("needs nginx")), ("1 passed, 1 failed, 0 skipped", False))
        self.assertEqual(closing(skip("needs nginx"), is_root=False), ("1 passed, 0 failed, 1 skipped", True))
        self.assertEqual(closing(skip("needs ../shared/data")), ("1 passed, 0 failed, 1 skipped", True))

    def test_outside_data_can_be_required(self):
        for is_root in (True, False):
            self.assertFalse(closing(skip("needs ../shared/data"), is_root=is_root, requires_data=True)[1])
            self.assertTrue(closing(skip("runs in make test-long"), is_root=is_root, requires_data=True)[1])

    def test_every_test_is_in_one_job_and_slow_jobs_start_first(self):
        lab = "IntegrationTests.IntegrationTests/"
        tests = ["BytesTests.A/`x`()", "BytesTests.B/`y`()", lab + "A/`x`()", lab + "B/`x`()", "ProxyTests.`free`()"]
        jobs = plan(tests, tests, ["IntegrationTests.B"])
        self.assertEqual(sorted(test for job in jobs for test in job.tests), sorted(tests))
        self.assertEqual([job.name for job in jobs][:3], ["IntegrationTests.B", "IntegrationTests.A", "BytesTests"])

    def test_only_a_whole_job_is_selected_by_its_prefix(self):
        self.assertEqual(plan([FIRST, SECOND], [FIRST, SECOND], [])[0].filters, ("M.",))
        self.assertEqual(plan([FIRST], [FIRST, SECOND], [])[0].filters, (FIRST,))

    def test_short_suites_share_a_process_and_slow_ones_do_not(self):
        tests = [f"SimulationTests.S{number}/`x`()" for number in range(10)]
        jobs = plan(tests, tests, ["SimulationTests.S3"])
        names = ["SimulationTests.S3", "SimulationTests.S0 and 7 more", "SimulationTests.S9"]
        self.assertEqual([job.name for job in jobs], names)
        self.assertEqual(sorted(test for job in jobs for test in job.tests), tests)
        for job in jobs:
            self.assertEqual(tuple(test for test in tests if test.startswith(job.filters)), job.tests)

    def test_a_filter_needs_its_modules_and_their_programs(self):
        source = "extension A {\n  struct TLS {\n    func helper() {}\n    @Test(arguments: [1])\n    func `a b`(n: Int)"
        tests = {*declared_tests("ProxyTests", source), *declared_tests("XMLTests", "@Test func free() {}")}
        self.assertEqual(tests, {"ProxyTests.A/TLS/`a b`", "XMLTests.free"})
        self.assertEqual(needed_targets(tests, re.compile("TLS/")), ["ProxyTests", "haven-proxy"])
        self.assertEqual(needed_targets(tests, re.compile("free")), ["XMLTests"])
        self.assertEqual(needed_targets(tests, re.compile("helper")), [])
