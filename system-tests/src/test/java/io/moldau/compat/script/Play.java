package io.moldau.compat.script;

import io.moldau.protocol.api.TopicPartition;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** One scenario on one broker: its members, and the verbs of its steps. Used by one thread. */
final class Play implements AutoCloseable {
    private final Stage stage;
    private final String group;
    private final Map<String, Member> members = new TreeMap<>();

    /** The ids that the broker has chosen, each with the name of its member. */
    private final Map<String, String> names = new HashMap<>();

    private final ConsumerRequests consumers = new ConsumerRequests(this);
    private final ClassicRequests classic = new ClassicRequests(this);
    private final OffsetRequests offsets = new OffsetRequests(this);
    private final GroupRequests groups = new GroupRequests(this);
    private boolean hidesEpochs;

    Play(Stage stage, String group) {
        this.stage = stage;
        this.group = group;
    }

    String answer(Step written) throws Exception {
        Step step = new Step(written.line(), written.request().replace("@", group), "", "");
        String answer;
        try {
            answer = send(step).replace(group, "@").strip();
        } catch (EOFException | SocketException e) {
            return "disconnected";
        }
        for (Map.Entry<String, String> name : names.entrySet()) {
            answer = answer.replace(name.getKey(), name.getValue());
        }
        return hidesEpochs ? answer.replaceAll("(?i)(epoch|generation)=[1-9]\\d*", "$1=n") : answer;
    }

    private String send(Step step) throws Exception {
        Member member = member(step.member());
        return switch (step.verb()) {
            case "join", "beat", "ack", "full", "leave", "pause" -> consumers.heartbeat(member, step);
            case "settle" -> consumers.settle(step);
            case "describe" -> consumers.describe(member.wire, step);
            case "JoinGroup" -> classic.join(member, step);
            case "joined" -> classic.joined(member);
            case "SyncGroup" -> classic.sync(member, step);
            case "Heartbeat" -> classic.heartbeat(member, step);
            case "LeaveGroup" -> classic.leave(member, step);
            case "OffsetCommit" -> offsets.commit(member, step);
            case "TxnOffsetCommit" -> offsets.commitInTransaction(member, step);
            case "EndTxn" -> offsets.endTransaction(member.wire, step);
            case "OffsetFetch" -> offsets.fetch(member, step);
            case "OffsetDelete" -> offsets.delete(member, step);
            case "DescribeGroups" -> groups.describe(member.wire, step);
            case "ListGroups" -> groups.list(member.wire, step);
            case "DeleteGroups" -> groups.delete(member.wire, step);
            default -> {
                arrange(member, step);
                yield "";
            }
        };
    }

    private void arrange(Member member, Step step) throws Exception {
        List<String> words = step.arguments();
        switch (step.verb()) {
            case "create" -> stage.create(words.get(0), Integer.parseInt(words.get(1)));
            case "grow" -> stage.grow(words.get(0), Integer.parseInt(words.get(1)));
            case "delete" -> stage.delete(words.get(0));
            case "allow" ->
                stage.allow(ResourceType.fromString(words.get(0)), words.get(1), AclOperation.fromString(words.get(2)));
            case "stops" -> member.dropAll();
            case "hide-epochs" -> hidesEpochs = true;
            default -> throw new IllegalArgumentException("no such verb: " + step.request());
        }
    }

    /** The member with the empty name sends the requests of tools. */
    Member member(String name) throws IOException {
        Member member = members.get(name);
        if (member == null) {
            member = new Member(name, stage.connect("client" + name));
            members.put(name, member);
        }
        return member;
    }

    Stage stage() {
        return stage;
    }

    String group(Step step) {
        return step.text("group", group);
    }

    /** The option {@code id}, where a member's name stands for its id. */
    String memberId(Member member, Step step) {
        String id = step.text("id", member.name);
        Member named = members.get(id);
        return named == null ? id : named.id;
    }

    void identify(Member member, String id) {
        member.id = id;
        if (id.length() > 1) {
            names.put(id, member.name);
        }
    }

    /** For sorting. */
    String nameOf(String memberId) {
        return names.getOrDefault(memberId, memberId);
    }

    /** Gives a member an assignment, and describes it; also who else has not released one of its partitions. */
    String assign(Member member, Set<TopicPartition> partitions) {
        return Answers.counts(partitions)
                + member.receive(partitions)
                + members.values().stream()
                        .filter(other -> !other.name.equals(member.name))
                        .filter(other -> !Collections.disjoint(other.held, partitions))
                        .map(other -> " ALSO HELD BY " + other.name)
                        .collect(Collectors.joining());
    }

    @Override
    public void close() throws IOException {
        for (Member member : members.values()) {
            member.wire.close();
        }
    }
}
