#!/usr/bin/env python3
"""Counts by Kafka's module what the last run reported, and what excluded-tests.txt leaves out."""
import collections
import pathlib
import re
import xml.etree.ElementTree as ET

# The first that a class name begins with.
MODULES = {
    "org.apache.kafka.clients.": "clients",
    "org.apache.kafka.tools.": "tools",
    "org.apache.kafka.server.log.": "storage",
    "org.apache.kafka.admin.": "storage",
    "org.apache.kafka.": "server",
    "": "core",
}
here = pathlib.Path(__file__).resolve().parent
counts = collections.defaultdict(collections.Counter)


def module(name):
    return next(module for prefix, module in MODULES.items() if name.startswith(prefix))


# A method may run with several parameters; it has failed if one of them has.
has_failed = collections.defaultdict(bool)
for report in here.glob("target/failsafe-reports/TEST-*.xml"):
    for case in ET.parse(report).getroot().iter("testcase"):
        if case.find("skipped") is None:
            method = case.get("classname"), re.match(r"\w*", case.get("name")).group()
            has_failed[method] |= case.find("failure") is not None or case.find("error") is not None
for (class_name, _), failed in has_failed.items():
    counts[module(class_name)]["failed" if failed else "passed"] += 1
for line in (here / "src/test/resources/excluded-tests.txt").read_text().splitlines():
    if line and not line.startswith("#"):
        counts[module(line)]["excluded"] += 1

columns = "passed", "failed", "excluded"
print("| Kafka's module |", " | ".join(columns), "|")
print("|---" * (1 + len(columns)) + "|")
for name, count in sorted(counts.items()):
    print(f"| {name} |", " | ".join(str(count[column]) for column in columns), "|")
