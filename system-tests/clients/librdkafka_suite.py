#!/usr/bin/python3
"""Runs librdkafka's own tests with the consumer protocol against three Moldau brokers, and prints the result of each.

Leaves out the tests that need no broker, and those of share groups. Needs kcat, and a built checkout with its oracles.
The logs are in system-tests/target/runs/librdkafka-suite.
"""

import argparse
import concurrent.futures
import glob
import os
import re
import shutil
import socket
import subprocess
import sys
import time

from cluster import HERE, MOLDAU, ROOT, Cluster
from limits import HANG_S

RUN = os.path.abspath(os.path.join(HERE, "..", "target", "runs", "librdkafka-suite"))
JAVA_CLIENT = os.path.abspath(os.path.join(HERE, "..", "oracle", "target", "clients-4.3.1"))
# The last release without share groups: the suite chooses its expectations by this.
BROKER_VERSION = "4.1.0"
# Test 0019 expects that nothing listens here.
CLOSED_ADDRESS = ("127.0.0.1", 65531)
TEST_LIMIT_S = 3600
INHERITED = ("PATH", "HOME", "JAVA_HOME", "SUBTESTS", "TEST_DEBUG")
RESULT = re.compile(r"^\| (\d{4}\w+) +\| +(\w+) \| +([\d.]+)s \|(.*)$", re.MULTILINE)


def settings(number, scenario):
    """The cluster that a scenario of the suite describes."""
    return {
        "auto.create.topics.enable": "true" if scenario == "default" else "false",
        "num.partitions": 4,
        "default.replication.factor": 3,
        "min.insync.replicas": 1,
        "transaction.state.log.num.partitions": 5,
        "group.initial.rebalance.delay.ms": 3000,
        "broker.rack": "RACK%d" % number,
        "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
        "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer",
        "allow.everyone.if.no.acl.found": "true",
    }


def write_kafka_home():
    """What the tests use of a Kafka installation: two of its tools, here Moldau's, and its Java client."""
    home = os.path.join(RUN, "kafka")
    os.makedirs(os.path.join(home, "bin"))
    os.symlink(JAVA_CLIENT, os.path.join(home, "libs"))
    for tool in ("kafka-topics.sh", "kafka-acls.sh"):
        os.symlink(os.path.abspath(os.path.join(ROOT, "bin", tool)), os.path.join(home, "bin", tool))
    run_class = os.path.join(home, "bin", "kafka-run-class.sh")
    with open(run_class, "w") as file:
        file.write('#!/bin/sh\nexec java -XX:TieredStopAtLevel=1 -cp "$CLASSPATH:$KAFKA_PATH/libs/*" "$@"\n')
    os.chmod(run_class, 0o755)
    return home


def numbers_of_tests(library):
    names = [os.path.basename(path) for path in glob.glob(os.path.join(library, "tests", "0[0-9][0-9][0-9]-*.c*"))]
    return sorted({name[:4] for name in names if "share_" not in name})


def run_test(number, library, environment, options):
    """Runs the tests with one number in a process of their own, since a failure may end it. Returns their results."""
    log = os.path.join(RUN, number + ".log")
    command = ["timeout", str(TEST_LIMIT_S), "./test-runner", "-p1", "-L", "-K", "-s", options.scenario]
    command += ["-Q"] if options.quick else []
    tests = os.path.join(library, "tests")
    with open(log, "w") as output:
        status = subprocess.call(command, cwd=tests, env={**environment, "TESTS": number}, stdout=output, stderr=output)
    with open(log, errors="replace") as output:
        text = re.sub(r"\x1b\[[0-9;]*m", "", output.read())
    results = {name: (state, seconds, why.strip()) for name, state, seconds, why in RESULT.findall(text)}
    if status != 0 and all(state != "FAILED" for state, _, _ in results.values()):
        failure = re.search(r"^### Test .*\n.*", text, re.MULTILINE)
        results[number] = ("FAILED", "0", failure[0].replace("\n", " ") if failure else "exit status %d" % status)
    for name, (state, seconds, why) in results.items():
        if "Filtered due to negative test flags" not in why:
            print("%-7s %s (%.0f s) %s" % (state, name, float(seconds), why), flush=True)
    return [state for state, _, _ in results.values()]


def run_suite(library, bootstrap, options):
    conf = os.path.join(RUN, "test.conf")
    with open(conf, "w") as file:
        file.write("metadata.broker.list=%s\ntest.timeout.multiplier=%s\n" % (bootstrap, options.patience))
    environment = {
        **{name: os.environ[name] for name in INHERITED if name in os.environ},
        "LD_LIBRARY_PATH": "%s/src:%s/src-cpp" % (library, library),
        "RDKAFKA_TEST_CONF": conf,
        "TEST_CONSUMER_GROUP_PROTOCOL": options.protocol,
        "TEST_KAFKA_VERSION": BROKER_VERSION,
        "KAFKA_PATH": write_kafka_home(),
        "BROKERS": bootstrap,
    }
    with socket.socket() as closed, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        numbers = options.tests or numbers_of_tests(library)
        if "0019" in numbers:
            closed.bind(CLOSED_ADDRESS)
        runs = pool.map(lambda number: run_test(number, library, environment, options), numbers)
        states = [state for run in runs for state in run]
    print("%d passed, %d failed" % (states.count("PASSED"), states.count("FAILED")))
    return "PASSED" in states and "FAILED" not in states


def prepare(cluster):
    """Has the brokers offer the protocol and load a coordinator: the tests allow no time for that."""
    deadline = time.monotonic() + HANG_S
    while not cluster.is_complete():
        if time.monotonic() > deadline:
            sys.exit("the brokers did not start; see " + RUN)
        time.sleep(0.5)
    subprocess.run([MOLDAU, "feature", "raise", "group.version", "--bootstrap", cluster.bootstrap], check=True)
    subprocess.run([MOLDAU, "topic", "create", "first", "--bootstrap", cluster.bootstrap], check=True)
    kcat = ["kcat", "-b", cluster.bootstrap]
    subprocess.run([*kcat, "-P", "-t", "first"], input=b"record\n", check=True, timeout=HANG_S)
    member = [*kcat, "-q", "-G", "first", "-X", "auto.offset.reset=earliest", "-c", "1", "first"]
    subprocess.run(member, stdout=subprocess.DEVNULL, check=True, timeout=HANG_S)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tests", nargs="*", help="numbers of tests, such as 0113 (default: all)")
    parser.add_argument("--bootstrap", help="use these brokers, such as three of Kafka 4, to check a failure")
    parser.add_argument("--protocol", choices=("consumer", "classic"), default="consumer")
    parser.add_argument("--scenario", choices=("default", "noautocreate"), default="default", help="each has its tests")
    parser.add_argument("--jobs", type=int, default=4, help="tests at a time")
    parser.add_argument("--patience", type=float, default=2, help="factor for the tests' timeouts")
    parser.add_argument("--quick", action="store_true", help="the suite's quick mode, with fewer cases")
    options = parser.parse_args()
    library = subprocess.check_output([os.path.join(HERE, "librdkafka-build.sh"), "--suite"], text=True).strip()
    shutil.rmtree(RUN, ignore_errors=True)
    os.makedirs(RUN)
    if options.bootstrap:
        return run_suite(library, options.bootstrap, options)
    os.environ["LOG_DIR"] = os.path.join(RUN, "logs")
    with subprocess.Popen([os.path.join(HERE, "ports.py")], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as ports:
        cluster = Cluster(int(ports.stdout.readline()), RUN, lambda number: settings(number, options.scenario))
        try:
            prepare(cluster)
            return run_suite(library, cluster.bootstrap, options)
        finally:
            cluster.close()


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
