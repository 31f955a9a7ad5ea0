/* A member of a share group on librdkafka, with the arguments and the output of JavaWorker. It runs until it is killed. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "rdkafka.h"

static int64_t now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Through the same stream as the other lines, so that none is torn. */
static void log_line(const rd_kafka_t *consumer, int level, const char *facility, const char *text) {
  (void)consumer;
  printf("log %" PRId64 " %d %s %s\n", now_ms(), level, facility, text);
}

static void report(rd_kafka_error_t *error) {
  if (error) {
    printf("error: %s\n", rd_kafka_error_string(error));
    rd_kafka_error_destroy(error);
  }
}

/* Acknowledges a record as its script says, and returns the step. */
static char acknowledge(rd_kafka_share_t *consumer, const rd_kafka_message_t *record, int64_t got_ms) {
  const char *script = record->payload;
  int length = (int)((const char *)memchr(script, ' ', record->len) - script);
  int count = rd_kafka_message_delivery_count(record);
  char step = script[(count < length ? count : length) - 1];
  printf("got %" PRId64 " %s-%" PRId32 " %" PRId64 " %d %c\n", got_ms, rd_kafka_topic_name(record->rkt), record->partition, record->offset, count, step);
  rd_kafka_share_acknowledge_type(consumer, record,
                                  step == 'l'   ? RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_RELEASE
                                  : step == 'j' ? RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_REJECT
                                                : RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_ACCEPT);
  return step;
}

static void commit(rd_kafka_share_t *consumer, int64_t since_ms) {
  rd_kafka_topic_partition_list_t *results = NULL;
  printf("commit %" PRId64 "\n", now_ms());
  report(rd_kafka_share_commit_sync(consumer, 20000, &results));
  if (!results) {
    return;
  }
  for (int i = 0; i < results->cnt; i++) {
    rd_kafka_resp_err_t error = results->elems[i].err;
    const char *result = !error ? "confirmed" : error == RD_KAFKA_RESP_ERR_INVALID_RECORD_STATE ? "refused" : "unknown";
    printf("result %s-%" PRId32 " %" PRId64 " %s %s\n", results->elems[i].topic, results->elems[i].partition, now_ms() - since_ms, result, rd_kafka_err2name(error));
  }
  rd_kafka_topic_partition_list_destroy(results);
}

static void work(rd_kafka_share_t *consumer, const rd_kafka_messages_t *records, long stall_ms, int64_t since_ms) {
  int64_t got_ms = now_ms();
  int stalls = 0;
  for (size_t i = 0; i < rd_kafka_messages_count(records); i++) {
    const rd_kafka_message_t *record = rd_kafka_messages_get(records, i);
    if (record->err) {
      printf("error: %s\n", rd_kafka_message_errstr(record));
    } else {
      stalls |= acknowledge(consumer, record, got_ms) == 's';
    }
  }
  if (stalls) {
    struct timespec stall = {stall_ms / 1000, stall_ms % 1000 * 1000000};
    nanosleep(&stall, NULL);
  }
  commit(consumer, since_ms);
}

int main(int argc, char **argv) {
  char problem[512];
  setvbuf(stdout, NULL, _IOLBF, 0);
  rd_kafka_conf_t *settings = rd_kafka_conf_new();
  rd_kafka_conf_set_log_cb(settings, log_line);
  for (int i = 3; i < argc; i++) {
    char *value = argv[i];
    char *key = strsep(&value, "=");
    if (rd_kafka_conf_set(settings, key, value, problem, sizeof problem) != RD_KAFKA_CONF_OK) {
      printf("error: %s\n", problem);
      return 1;
    }
  }
  rd_kafka_share_t *consumer = rd_kafka_share_consumer_new(settings, problem, sizeof problem);
  if (!consumer) {
    printf("error: %s\n", problem);
    return 1;
  }
  rd_kafka_topic_partition_list_t *topics = rd_kafka_topic_partition_list_new(1);
  for (char *rest = argv[2]; rest;) {
    rd_kafka_topic_partition_list_add(topics, strsep(&rest, ","), RD_KAFKA_PARTITION_UA);
  }
  rd_kafka_share_subscribe(consumer, topics);
  rd_kafka_topic_partition_list_destroy(topics);
  for (int64_t polled_ms = now_ms();;) {
    rd_kafka_messages_t *records = NULL;
    report(rd_kafka_share_poll(consumer, 100, &records));
    int64_t since_ms = polled_ms;
    polled_ms = now_ms();
    if (records) {
      if (rd_kafka_messages_count(records) > 0) {
        work(consumer, records, atol(argv[1]), since_ms);
      }
      rd_kafka_messages_destroy(records);
    }
  }
}
