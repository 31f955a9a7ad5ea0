/* A group member on librdkafka, with the arguments and the output of MoldauMember: a topic, then key=value properties.
 * SIGTERM closes the consumer. */

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "rdkafka.h"

static volatile sig_atomic_t running = 1;

static void stop(int signal_number) {
  (void)signal_number;
  running = 0;
}

static int64_t now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void rebalance(rd_kafka_t *consumer, rd_kafka_resp_err_t event, rd_kafka_topic_partition_list_t *partitions, void *unused) {
  (void)unused;
  int assigned = event == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
  flockfile(stdout);
  printf("%s %" PRId64, assigned ? "assigned" : "revoked", now_ms());
  for (int i = 0; i < partitions->cnt; i++) {
    printf(" %s-%" PRId32, partitions->elems[i].topic, partitions->elems[i].partition);
  }
  printf("\n");
  funlockfile(stdout);
  if (strcmp(rd_kafka_rebalance_protocol(consumer), "COOPERATIVE") != 0) {
    rd_kafka_assign(consumer, assigned ? partitions : NULL);
    return;
  }
  rd_kafka_error_t *error =
      assigned ? rd_kafka_incremental_assign(consumer, partitions) : rd_kafka_incremental_unassign(consumer, partitions);
  if (error) {
    printf("error: %s\n", rd_kafka_error_string(error));
    rd_kafka_error_destroy(error);
  }
}

/* Through the same stream as the other lines, so that none is torn. */
static void log_line(const rd_kafka_t *consumer, int level, const char *facility, const char *text) {
  (void)consumer;
  printf("log %" PRId64 " %d %s %s\n", now_ms(), level, facility, text);
}

int main(int argc, char **argv) {
  char problem[512];
  setvbuf(stdout, NULL, _IOLBF, 0);
  signal(SIGTERM, stop);
  rd_kafka_conf_t *settings = rd_kafka_conf_new();
  rd_kafka_conf_set_rebalance_cb(settings, rebalance);
  rd_kafka_conf_set_log_cb(settings, log_line);
  for (int i = 2; i < argc; i++) {
    char *value = argv[i];
    char *key = strsep(&value, "=");
    if (rd_kafka_conf_set(settings, key, value, problem, sizeof problem) != RD_KAFKA_CONF_OK) {
      printf("error: %s\n", problem);
      return 1;
    }
  }
  rd_kafka_t *consumer = rd_kafka_new(RD_KAFKA_CONSUMER, settings, problem, sizeof problem);
  if (!consumer) {
    printf("error: %s\n", problem);
    return 1;
  }
  rd_kafka_poll_set_consumer(consumer);
  rd_kafka_topic_partition_list_t *topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, argv[1], RD_KAFKA_PARTITION_UA);
  rd_kafka_subscribe(consumer, topics);
  rd_kafka_topic_partition_list_destroy(topics);
  while (running) {
    rd_kafka_message_t *record = rd_kafka_consumer_poll(consumer, 100);
    if (!record) {
      continue;
    }
    if (record->err) {
      printf("error: %s\n", rd_kafka_message_errstr(record));
    } else {
      printf("read %s-%" PRId32 " %" PRId64 " %" PRId64 "\n", rd_kafka_topic_name(record->rkt), record->partition, record->offset, now_ms());
    }
    rd_kafka_message_destroy(record);
  }
  printf("closing\n");
  rd_kafka_consumer_close(consumer);
  rd_kafka_destroy(consumer);
  return 0;
}
