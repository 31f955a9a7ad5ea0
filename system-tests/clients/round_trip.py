#!/usr/bin/python3
"""For each file of librdkafka's settings in a directory: produces to the topic of the file's name, consumes in the group of
that name, commits, and prints the values. Arguments: kcat, confluent or kafka-python; the directory. ClientMatrixIT runs it."""

import itertools
import pathlib
import subprocess
import sys
import time
import types

import confluent_kafka
import kafka

VALUES = [b"one", b"two", b"three"]


def read_settings(file):
    return dict(line.split("=", 1) for line in file.read_text().splitlines())


def kcat(topic, file):
    command = ["kcat", "-q", "-F", file]
    subprocess.run(command + ["-P", "-t", topic], input=b"\n".join(VALUES), check=True)
    member = ["-X", "auto.offset.reset=earliest", "-c", str(len(VALUES)), "-G", topic, topic]
    return subprocess.run(command + member, stdout=subprocess.PIPE, check=True).stdout.split()


def confluent(topic, file):
    def fail(error):
        if error.code() in (error._AUTHENTICATION, error._SSL):  # librdkafka would retry for ever
            raise confluent_kafka.KafkaException(error)

    settings = {**read_settings(file), "error_cb": fail}
    if "sasl.oauthbearer.config" in settings:
        settings["oauth_cb"] = lambda token: (token, time.time() + 3600)
    producer = confluent_kafka.Producer(settings)
    for value in VALUES:
        producer.produce(topic, value)
    producer.flush()
    consumer = confluent_kafka.Consumer({**settings, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    read = [consumer.poll().value() for _ in VALUES]
    consumer.close()
    return read


def kafka_python(topic, file):
    """This client sends SaslHandshake version 0, and then tokens without Kafka's request header."""
    given = read_settings(file).get
    settings = {
        "bootstrap_servers": given("bootstrap.servers"),
        "api_version": (2, 5, 0),  # its own probe gives up after two seconds
        "security_protocol": given("security.protocol"),
        "ssl_cafile": given("ssl.ca.location"),
        "ssl_certfile": given("ssl.certificate.location"),
        "ssl_keyfile": given("ssl.key.location"),
        "sasl_mechanism": given("sasl.mechanism"),
        "sasl_plain_username": given("sasl.username"),
        "sasl_plain_password": given("sasl.password"),
        "sasl_oauth_token_provider": types.SimpleNamespace(token=lambda: given("sasl.oauthbearer.config")),
    }
    producer = kafka.KafkaProducer(**settings)
    for value in VALUES:
        producer.send(topic, value).get()
    producer.close()
    consumer = kafka.KafkaConsumer(topic, group_id=topic, auto_offset_reset="earliest", **settings)
    read = [record.value for record in itertools.islice(consumer, len(VALUES))]
    consumer.close()
    return read


def main():
    client = {"kcat": kcat, "confluent": confluent, "kafka-python": kafka_python}[sys.argv[1]]
    for file in sorted(pathlib.Path(sys.argv[2]).iterdir()):
        try:
            print(file.name, "read", b" ".join(client(file.name, file)).decode(), flush=True)
        except Exception as e:
            print(file.name, "failed:", repr(e), flush=True)


if __name__ == "__main__":
    main()
