#!/usr/bin/python3
"""Runs the steps that the class Driver of the system tests describes, with kafka-python.
Arguments: the file of the steps, the bootstrap address, api_version."""

import logging
import sys
from collections.abc import Iterator
from contextlib import closing

from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition
from kafka.errors import KafkaError

from limits import HANG_S

VERSION = tuple(int(part) for part in sys.argv[3].split("."))
CLIENT = {"bootstrap_servers": sys.argv[2], "api_version": VERSION}


class Raise(logging.Handler):
    """The consumer only logs an error that it does not know, and fetches again."""

    def emit(self, record: logging.LogRecord) -> None:
        raise KafkaError(record.getMessage())


def field(word: str) -> bytes | None:
    if word == "null" and VERSION >= (0, 8, 1):  # the first version for which it sends a null value
        return None
    return word.encode()


def text(content: bytes | None) -> str:
    return "null" if content is None else repr(content)[2:-1]  # a transaction's marker is no text


def write(topic: str, codec: str, *records: str) -> Iterator[str]:
    # The records wait for flush(), and so share a batch.
    batching = {"linger_ms": 20_000, "batch_size": 200_000, "compression_type": None if codec == "none" else codec}
    with closing(KafkaProducer(**batching, **CLIENT)) as producer:
        sent = [
            producer.send(topic, field(value), field(key), partition=0, timestamp_ms=int(timestamp))
            for key, value, timestamp in (record.split(",") for record in records)
        ]
        producer.flush()
        for written in (future.get(HANG_S) for future in sent):
            yield f"{written.offset}@{written.timestamp}"


def consumer(**settings: str) -> closing:
    return closing(KafkaConsumer(enable_auto_commit=False, **settings, **CLIENT))


def poll(client: KafkaConsumer, last: str) -> Iterator[str]:
    for record in client:
        time = "" if record.timestamp is None else f"@{record.timestamp}/{record.timestamp_type}"
        headers = "".join(f"+{name}" for name, _ in record.headers)
        yield f"{record.offset}:{text(record.key)},{text(record.value)}{time}{headers}"
        if record.offset >= int(last):
            return


def read(topic: str, first: str, last: str) -> Iterator[str]:
    with consumer(auto_offset_reset="none") as client:
        client.assign([TopicPartition(topic, 0)])
        client.seek(TopicPartition(topic, 0), int(first))
        yield from poll(client, last)


def offsets(topic: str, timestamp: str) -> Iterator[str]:
    partition = TopicPartition(topic, 0)
    with consumer() as client:
        yield str(client.beginning_offsets([partition])[partition])
        yield str(client.end_offsets([partition])[partition])
        found = client.offsets_for_times({partition: int(timestamp)})[partition]
        yield f"{found.offset}@{found.timestamp}" if found else "none"


def group(topic: str, name: str, last: str) -> Iterator[str]:
    with consumer(group_id=name, auto_offset_reset="earliest") as client:
        client.subscribe([topic])
        yield from poll(client, last)
        if VERSION >= (0, 8, 1):
            client.commit({TopicPartition(topic, 0): OffsetAndMetadata(int(last) + 1, "note")})


def main() -> None:
    logging.getLogger("kafka.consumer.fetcher").addHandler(Raise(logging.WARNING))
    actions = {"write": write, "read": read, "offsets": offsets, "group": group}
    with open(sys.argv[1]) as steps:
        for step in steps:
            action, *arguments = step.split()
            results = []
            try:
                for result in actions[action](*arguments):
                    results.append(result)
            except KafkaError as error:
                results.append(str(error))
            print("=", *results, flush=True)


if __name__ == "__main__":
    main()
