package io.moldau.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Assignment;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Epoch;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Subscription;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Target;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.TargetEpoch;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupTombstone;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What Kafka 4 demands of the order of one group's records. If one breaks a rule, no group of the partition loads. */
final class Kafka4Rules {
    private final Set<String> members = new HashSet<>();
    private final Set<String> left = new HashSet<>();
    private final Set<String> targets = new HashSet<>();
    private boolean isClassic;
    private boolean hasTargetEpoch = true;

    private Kafka4Rules() {}

    static void assertLoads(List<GroupRecord> log) {
        Kafka4Rules group = new Kafka4Rules();
        for (GroupRecord record : log) {
            if (record instanceof GroupStored classic) {
                StoredGroup stored = classic.stored();
                group = new Kafka4Rules();
                group.isClassic = !stored.isEmpty() || !stored.protocolType().isEmpty();
            } else if (record instanceof GroupTombstone) {
                group = new Kafka4Rules();
            } else if (record instanceof ConsumerGroupRecord) {
                assertThat(group.accepts(record)).as("Kafka 4 loads %s", record).isTrue();
            }
        }
    }

    private boolean accepts(GroupRecord record) {
        if (isClassic) {
            return false;
        } else if (record instanceof Subscription of && of.value() == null) {
            return !members.remove(of.member()) || (left.remove(of.member()) && !targets.contains(of.member()));
        } else if (record instanceof Subscription of) {
            members.add(of.member());
        } else if (record instanceof Assignment of && of.value() == null) {
            left.add(of.member());
        } else if (record instanceof Assignment of) {
            members.add(of.member());
            left.remove(of.member());
        } else if (record instanceof Target of && of.value() == null) {
            targets.remove(of.member());
        } else if (record instanceof Target of) {
            targets.add(of.member());
        } else if (record instanceof TargetEpoch of) {
            hasTargetEpoch = of.value() != null;
            return hasTargetEpoch || targets.isEmpty();
        } else if (record instanceof Epoch of && of.value() == null) {
            boolean isEmpty = members.isEmpty() && targets.isEmpty() && !hasTargetEpoch;
            hasTargetEpoch = true;
            return isEmpty;
        }
        return true;
    }
}
