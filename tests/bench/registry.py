# SPDX-License-Identifier: Apache-2.0
"""The measurements of registry.sh."""
import json
import os
import random
import re
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection

DIST, WORK = sys.argv[1:3]
SCHEMAS, ROUNDS, LOOKUPS = map(int, sys.argv[3:6])
VERSIONS = 5
CONNECTIONS = 32


class Broker:
    """One run of `freshet up`. Entering waits until the broker is ready."""

    def __init__(self, name):
        self.data = f"{WORK}/{name}"
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]

    def __enter__(self):
        self.began = time.monotonic()
        with open(f"{self.data}.log", "a") as log:
            command = [f"{DIST}/bin/freshet", "up", "--data", self.data, "--port", "0", "--http-port", str(self.port)]
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        while not self.is_ready():
            if self.process.poll() is not None or self.seconds() > 120:
                self.process.kill()
                sys.exit(f"The broker did not start; see {self.data}.log")
            time.sleep(0.02)
        return self

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait()

    def seconds(self):
        return time.monotonic() - self.began

    def connect(self):
        return HTTPConnection("localhost", self.port, timeout=60)

    def is_ready(self):
        try:
            call(self.connect(), "/readyz")
            return True
        except OSError:
            return False

    def cpu_seconds(self):
        with open(f"/proc/{self.process.pid}/stat") as stat:
            return sum(map(int, stat.read().split()[13:15])) / os.sysconf("SC_CLK_TCK")

    def registry_seconds(self):
        """The broker's total time for successful registry requests."""
        metrics = call(self.connect(), "/metrics")
        return float(re.search(r'^freshet_registry_requests_seconds_sum\{.*"success".*} (\S+)', metrics, re.M)[1])


def call(connection, path, body=None):
    connection.request("POST" if body else "GET", path, body, {"Content-Type": "application/json"})
    response = connection.getresponse()
    text = response.read().decode()
    if response.status != 200:
        raise OSError(f"{path} returned {response.status}: {text}")
    return text


def load(broker, count):
    """Registers Avro records of 10 to 14 fields, VERSIONS to a subject. Returns their IDs."""

    def register(first_subject):
        connection, ids = broker.connect(), []
        for subject in range(first_subject, count // VERSIONS, CONNECTIONS):
            for version in range(VERSIONS):
                fields = [{"name": f"field_{i}", "type": ["null", "string"], "default": None} for i in range(10 + version)]
                body = json.dumps({"schema": json.dumps({"type": "record", "name": f"Event{subject}", "fields": fields})})
                ids.append(json.loads(call(connection, f"/registry/subjects/topic-{subject}-value/versions", body.encode()))["id"])
        return ids

    with ThreadPoolExecutor(CONNECTIONS) as threads:
        ids = [each for part in threads.map(register, range(CONNECTIONS)) for each in part]
    assert len(set(ids)) == count // VERSIONS * VERSIONS
    return ids


def start(name, schema_id):
    """Returns the seconds until the broker is ready, until it has served a schema, and of CPU until then."""
    with Broker(name) as broker:
        ready = broker.seconds()
        call(broker.connect(), f"/registry/schemas/ids/{schema_id}")
        return ready, broker.seconds(), broker.cpu_seconds()


def look_up(broker, ids):
    before, connection, millis = broker.registry_seconds(), broker.connect(), []
    for schema_id in random.choices(ids, k=LOOKUPS):
        began = time.perf_counter()
        call(connection, f"/registry/schemas/ids/{schema_id}")
        millis.append((time.perf_counter() - began) * 1000)
    server = (broker.registry_seconds() - before) * 1000 / LOOKUPS
    percentiles = statistics.quantiles(millis, n=100)
    return f"mean in the broker {server:.3f} ms; round trip p50 {percentiles[49]:.3f} ms, p99 {percentiles[98]:.3f} ms"


def roll_forward(schema_id):
    """Gives a new broker only the registry's log, as after a rebuild."""
    log = shutil.copytree(f"{WORK}/full/objects/registry/log", f"{WORK}/rebuilt-log")
    sizes = [entry.stat().st_size for entry in os.scandir(log)]
    with Broker("rebuilt") as broker:
        os.renames(log, f"{broker.data}/objects/registry/log")
        ready = broker.seconds()
        while True:
            try:
                call(broker.connect(), f"/registry/schemas/ids/{schema_id}")
                return f"{len(sizes)} objects, {sum(sizes) >> 20} MiB, in {broker.seconds() - ready:.1f} s"
            except OSError as error:
                if "timed out" not in str(error):
                    raise


def spread(values):
    return f"{statistics.median(values):.2f} s ({min(values):.2f} to {max(values):.2f})"


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    ids = {}
    for name, count in ("small", VERSIONS), ("full", SCHEMAS):
        with Broker(name) as broker:
            ready, cpu = broker.seconds(), broker.cpu_seconds()
            ids[name] = load(broker, count)
            cost = f"{broker.seconds() - ready:.1f} s, with {broker.cpu_seconds() - cpu:.1f} s of broker CPU"
            print(f"Registered {count} schemas in {cost}", flush=True)
            broker.process.kill()
        print("  start after kill -9: ready %.2f s, first schema %.2f s, CPU %.2f s" % start(name, ids[name][-1]), flush=True)

    starts = {name: [] for name in ids}
    for _ in range(ROUNDS):
        for name in ids:
            starts[name].append(start(name, ids[name][-1]))
    for name in ids:
        ready, served, cpu = zip(*starts[name])
        times = f"ready {spread(ready)}, first schema {spread(served)}, CPU {spread(cpu)}"
        print(f"Start with {len(ids[name])} schemas: {times}", flush=True)

    with Broker("full") as broker:
        call(broker.connect(), f"/registry/schemas/ids/{ids['full'][0]}")
        for number in 1, 2, 3:
            print(f"Lookups, pass {number}: {look_up(broker, ids['full'])}", flush=True)
    print(f"Roll-forward: {roll_forward(max(ids['full']))}", flush=True)


main()
