#!/usr/bin/env node
// Runs the steps that the class Driver of the system tests describes, with kafka-node.
// Arguments: the file of the steps, the bootstrap address.
const { once } = require("node:events");
const { readFileSync } = require("node:fs");
const { callbackify, promisify } = require("node:util");
const kafka = require("kafka-node");
const snappy = require("kafkajs-snappy")();

// kafka-node's own snappy is an optional native module, whose installation downloads a binary.
Object.assign(require("kafka-node/lib/codec/snappy"), {
    encode: callbackify((buffer) => snappy.compress({ buffer })),
    decode: callbackify(snappy.decompress),
});

const [file, kafkaHost] = process.argv.slice(2);
const CODECS = ["none", "gzip", "snappy"];
const call = (object, method, ...args) => promisify(object[method]).apply(object, args);
const field = (word) => (word === "null" ? null : word);

async function withClient(action) {
    const client = new kafka.KafkaClient({ kafkaHost });
    await once(client, "ready");
    try {
        await action(client);
    } finally {
        client.close();
    }
}

function poll(results, consumer, last) {
    return new Promise((resolve, reject) => {
        let isDone = false;
        const end = (settle) => (value) => {
            isDone = true;
            consumer.pause();
            settle(value);
        };
        consumer.on("error", end(reject));
        consumer.on("offsetOutOfRange", end(reject));
        consumer.on("message", ({ offset, key, value, timestamp }) => {
            if (!isDone) {
                results.push(`${offset}:${key},${value}${timestamp ? "@" + timestamp.getTime() : ""}`);
                if (offset >= Number(last)) {
                    end(resolve)();
                }
            }
        });
    });
}

const actions = {
    write: (results, topic, codec, ...records) =>
        withClient(async (client) => {
            await call(client, "refreshMetadata", [topic]); // waits for the leader of a new topic
            const payloads = records.map((record) => {
                const [key, value, timestamp] = record.split(",");
                const attributes = CODECS.indexOf(codec);
                return { topic, key: field(key), messages: [field(value)], timestamp: Number(timestamp), attributes };
            });
            results.push(JSON.stringify(await call(new kafka.Producer(client), "send", payloads)));
        }),

    read: (results, topic, first, last) =>
        withClient((client) => {
            const options = { fromOffset: true, autoCommit: false };
            return poll(results, new kafka.Consumer(client, [{ topic, offset: Number(first) }], options), last);
        }),

    offsets: (results, topic, timestamp) =>
        withClient(async (client) => {
            for (const time of [-2, -1, Number(timestamp)]) {
                const found = await call(new kafka.Offset(client), "fetch", [{ topic, time }]);
                results.push(JSON.stringify(found[topic][0]));
            }
        }),

    async group(results, topic, groupId, last) {
        const consumer = new kafka.ConsumerGroup({ kafkaHost, groupId, fromOffset: "earliest", autoCommit: false }, topic);
        try {
            await poll(results, consumer, last);
            const offsets = [{ topic, partition: 0, offset: Number(last) + 1, metadata: "note" }];
            results.push(JSON.stringify(await call(consumer, "sendOffsetCommitRequest", offsets)));
        } finally {
            await call(consumer, "close");
        }
    },
};

async function main() {
    for (const step of readFileSync(file, "utf8").trim().split("\n")) {
        const [action, ...args] = step.split(" ");
        const results = [];
        await actions[action](results, ...args).catch((error) => results.push(`error: ${error.message ?? error}`));
        console.log("=", ...results);
    }
    process.exit(0); // closed clients leave timers behind
}

main();
