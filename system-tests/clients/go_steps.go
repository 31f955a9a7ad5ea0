// Runs the steps that the class Driver of the system tests describes, with Debian's Sarama or kafka-go.
// Arguments: the file of the steps, the bootstrap address, "sarama" or "kafka-go", and optionally Sarama's Version.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/Shopify/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/gzip"
	"github.com/segmentio/kafka-go/lz4"
	"github.com/segmentio/kafka-go/snappy"
)

type record struct {
	key, value []byte
	time       time.Time
}

type library interface {
	write(topic, codec string, records []record) error
	read(topic string, first, last int64) error
	offsets(topic string, ms int64) error
	group(topic, name string, last int64) error
}

var (
	brokers    = os.Args[2:3]
	background = context.Background()
)

func main() {
	var client library = kafkaGo{}
	if os.Args[3] == "sarama" {
		client = saramaClient{}
	}
	steps := must(os.ReadFile(os.Args[1]))
	for _, line := range strings.Split(strings.TrimSpace(string(steps)), "\n") {
		fmt.Print("=")
		if err := run(client, strings.Fields(line)); err != nil {
			fmt.Print(" error: ", err)
		}
		fmt.Println()
	}
}

func run(client library, step []string) error {
	switch step[0] {
	case "write":
		var records []record
		for _, word := range step[3:] {
			fields := strings.Split(word, ",")
			records = append(records, record{field(fields[0]), field(fields[1]), time.UnixMilli(number(fields[2]))})
		}
		return client.write(step[1], step[2], records)
	case "read":
		return client.read(step[1], number(step[2]), number(step[3]))
	case "offsets":
		return client.offsets(step[1], number(step[2]))
	default:
		return client.group(step[1], step[2], number(step[3]))
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func number(word string) int64 {
	return must(strconv.ParseInt(word, 10, 64))
}

func field(word string) []byte {
	if word == "null" {
		return nil
	}
	return []byte(word)
}

func text(content []byte) string {
	if content == nil {
		return "null"
	}
	return string(content)
}

func show(offset int64, key, value []byte, at time.Time) {
	fmt.Printf(" %d:%s,%s", offset, text(key), text(value))
	if !at.IsZero() {
		fmt.Printf("@%d", at.UnixMilli())
	}
}

type saramaClient struct{}

func (saramaClient) config() *sarama.Config {
	config := sarama.NewConfig()
	if len(os.Args) > 4 {
		config.Version = must(sarama.ParseKafkaVersion(os.Args[4]))
	}
	config.Metadata.Retry.Max = 1000 // on a busy machine a new topic may get its leader late
	config.Producer.Return.Successes = true
	config.Consumer.Return.Errors = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	return config
}

func (s saramaClient) write(topic, codec string, records []record) error {
	config := s.config()
	config.Producer.Flush.Messages = len(records)
	config.Producer.Flush.Frequency = 20 * time.Second
	config.Producer.Compression = map[string]sarama.CompressionCodec{
		"gzip": sarama.CompressionGZIP, "snappy": sarama.CompressionSnappy,
		"lz4": sarama.CompressionLZ4, "zstd": sarama.CompressionZSTD,
	}[codec]
	producer := must(sarama.NewSyncProducer(brokers, config))
	defer producer.Close()
	var messages []*sarama.ProducerMessage
	for _, r := range records {
		messages = append(messages, &sarama.ProducerMessage{
			Topic: topic, Key: sarama.ByteEncoder(r.key), Value: sarama.ByteEncoder(r.value), Timestamp: r.time,
		})
	}
	if err := producer.SendMessages(messages); err != nil {
		return err.(sarama.ProducerErrors)[0].Err
	}
	for _, message := range messages {
		fmt.Printf(" %d@%d", message.Offset, message.Timestamp.UnixMilli())
	}
	return nil
}

func (s saramaClient) read(topic string, first, last int64) error {
	consumer := must(sarama.NewConsumer(brokers, s.config()))
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(topic, 0, first)
	if err != nil {
		return err
	}
	defer partition.Close()
	for {
		select {
		case err := <-partition.Errors():
			return err.Err
		case m := <-partition.Messages():
			show(m.Offset, m.Key, m.Value, m.Timestamp)
			if m.Offset >= last {
				return nil
			}
		}
	}
}

func (s saramaClient) offsets(topic string, ms int64) error {
	client := must(sarama.NewClient(brokers, s.config()))
	defer client.Close()
	for _, at := range []int64{sarama.OffsetOldest, sarama.OffsetNewest, ms} {
		offset, err := client.GetOffset(topic, 0, at)
		if err != nil {
			return err
		}
		fmt.Print(" ", offset)
	}
	return nil
}

// Sarama joins groups from Version 0.10.2 on; below, it only stores their offsets.
func (s saramaClient) group(topic, name string, last int64) error {
	if s.config().Version.IsAtLeast(sarama.V0_10_2_0) {
		group := must(sarama.NewConsumerGroup(brokers, name, s.config()))
		defer group.Close()
		return group.Consume(background, []string{topic}, member{last})
	}
	client := must(sarama.NewClient(brokers, s.config()))
	defer client.Close()
	manager := must(sarama.NewOffsetManagerFromClient(name, client))
	defer manager.Close() // commits
	offsets, err := manager.ManagePartition(topic, 0)
	if err != nil {
		return err
	}
	first, _ := offsets.NextOffset()
	offsets.MarkOffset(last+1, "note")
	return s.read(topic, first, last)
}

type member struct{ last int64 }

func (member) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (member) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (self member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		show(m.Offset, m.Key, m.Value, m.Timestamp)
		session.MarkMessage(m, "note")
		if m.Offset >= self.last {
			break
		}
	}
	return nil
}

type kafkaGo struct{}

func (kafkaGo) write(topic, codec string, records []record) error {
	// Waits for the leader of a new topic.
	must(kafka.DialLeader(background, "tcp", brokers[0], topic, 0)).Close()
	writer := kafka.NewWriter(kafka.WriterConfig{
		Brokers: brokers, Topic: topic, BatchSize: len(records),
		CompressionCodec: map[string]kafka.CompressionCodec{
			"gzip": gzip.NewCompressionCodec(), "snappy": snappy.NewCompressionCodec(), "lz4": lz4.NewCompressionCodec(),
		}[codec],
	})
	defer writer.Close()
	var messages []kafka.Message
	for _, r := range records {
		messages = append(messages, kafka.Message{Key: r.key, Value: r.value, Time: r.time})
	}
	err := writer.WriteMessages(background, messages...)
	if err == nil {
		fmt.Print(" sent") // it reports no offsets
	}
	return err
}

// By default each fetch waits ten seconds for a megabyte; only the group does so here.
func (k kafkaGo) read(topic string, first, last int64) error {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: brokers, Topic: topic, MinBytes: 1, MaxBytes: 1e6, MaxWait: 2 * time.Second,
	})
	defer reader.Close()
	if err := reader.SetOffset(first); err != nil {
		return err
	}
	return k.poll(reader, last)
}

func (kafkaGo) offsets(topic string, ms int64) error {
	conn := must(kafka.DialLeader(background, "tcp", brokers[0], topic, 0))
	defer conn.Close()
	fmt.Print(" ", must(conn.ReadFirstOffset()), must(conn.ReadLastOffset()), must(conn.ReadOffset(time.UnixMilli(ms))))
	return nil
}

func (k kafkaGo) group(topic, name string, last int64) error {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, Topic: topic, GroupID: name})
	defer reader.Close()
	return k.poll(reader, last)
}

// In a group, ReadMessage commits.
func (kafkaGo) poll(reader *kafka.Reader, last int64) error {
	for {
		m, err := reader.ReadMessage(background)
		if err != nil {
			return err
		}
		show(m.Offset, m.Key, m.Value, m.Time)
		if m.Offset >= last {
			return nil
		}
	}
}
