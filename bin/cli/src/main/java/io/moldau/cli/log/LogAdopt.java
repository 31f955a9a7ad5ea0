package io.moldau.cli.log;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.NewTopic;
import io.moldau.admin.PartialResult;
import io.moldau.admin.StoredLog;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.admin.UnreachableException;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.LogInventory;
import io.moldau.report.Pause;
import io.moldau.report.Untrusted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau log adopt}. */
@Command(
        description = {
            "Makes strays the logs of their partitions again, on a running cluster.",
            "The present logs are set aside; no record is deleted. A missing topic is created.",
            "Only says what it would do, unless --execute is given. If it is interrupted, run it again."
        })
public final class LogAdopt extends AdminCommand {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_POLLS = 300;

    /** The name of a directory has no more, so a stray of this length may have a shortened topic. */
    private static final int MAX_NAME_CHARS = 255;

    @Mixin
    private StrayChoice choice = new StrayChoice();

    @Option(
            names = "--topic",
            paramLabel = "<name>",
            description = "Adopt into this topic instead, so that the present logs of the stray's own topic stay")
    private @Nullable String topic;

    @Option(names = "--execute", description = "Adopt them")
    private boolean execute;

    private final Pause pause;

    /** A command that writes to {@code console}. */
    public LogAdopt(Console console, AdminFactory admins, Pause pause) {
        super(console, admins);
        this.pause = pause;
    }

    @Override
    protected void run(Admin admin, Console console) {
        LogInventory inventory = inventory(admin);
        List<Adoption> adoptions = new ArrayList<>();
        for (Adoption adoption : adoptions(inventory)) {
            if (adoption.isDone(inventory)) {
                LogText.print(List.of(adoption.name() + " is the log of " + adoption.target() + " already"), console);
            } else {
                adoptions.add(adoption);
            }
        }
        if (adoptions.isEmpty()) {
            return;
        }
        AdoptionPlan plan = new AdoptionPlan(inventory, adoptions);
        checkWithController(admin, plan, adoptions);
        LogText.print(plan.lines(committed(admin, console)), console);
        if (!execute) {
            console.err().println("This is a dry run: --execute does it.");
            return;
        }
        try {
            execute(admin, plan, adoptions, console);
        } catch (ApiException | UnreachableException | Failure e) {
            throw new Failure(
                    "the adoption is not finished: " + e.getMessage()
                            + "\nNo record is lost, but a partition may have no leader until the same command has run again",
                    e);
        }
    }

    /** The strays, with the present logs of every partition that their names may stand for. */
    private LogInventory inventory(Admin admin) {
        Set<TopicPartition> partitions = new TreeSet<>();
        choice.names().forEach(name -> partitions.add(target(StrayChoice.partitionOf(name))));
        LogInventory inventory = LogInventory.take(admin, partitions);
        boolean more = false;
        for (TopicDescription known : inventory.cluster().topics()) {
            for (String name : choice.names()) {
                TopicPartition named = StrayChoice.partitionOf(name);
                if (name.length() == MAX_NAME_CHARS && known.name().startsWith(named.topic())) {
                    more |= partitions.add(target(new TopicPartition(known.name(), named.partition())));
                }
            }
        }
        return more ? LogInventory.take(admin, partitions) : inventory;
    }

    private List<Adoption> adoptions(LogInventory inventory) {
        List<Adoption> adoptions = new ArrayList<>();
        for (String name : choice.names()) {
            StoredLog log = choice.find(inventory, name, renamed -> true);
            adoptions.add(new Adoption(name, log, target(log.partition())));
        }
        return adoptions;
    }

    private TopicPartition target(TopicPartition own) {
        return topic == null ? own : new TopicPartition(topic, own.partition());
    }

    private static void checkWithController(Admin admin, AdoptionPlan plan, List<Adoption> adoptions) {
        Set<TopicPartition> moving =
                Futures.await(admin.partitions().reassignments()).keySet();
        for (Adoption adoption : adoptions) {
            if (moving.contains(adoption.target())) {
                throw new Failure(
                        adoption.target() + " is being reassigned; moldau partition reassign --cancel ends that");
            }
        }
        for (String name : plan.topics()) {
            plan.creation(name)
                    .ifPresent(created -> Futures.await(admin.createTopic(new NewTopic(
                            name,
                            created.partitions(),
                            created.replicationFactor(),
                            created.assignment(),
                            created.config(),
                            true))));
        }
    }

    /** Coordinators may be among what is broken, so an adoption does not depend on them. */
    private static Map<TopicPartition, SortedMap<String, Long>> committed(Admin admin, Console console) {
        Map<TopicPartition, SortedMap<String, Long>> committed = new HashMap<>();
        try {
            PartialResult<List<GroupListing>> groups =
                    Futures.await(admin.groups().list());
            for (GroupListing group : groups.found()) {
                Futures.await(admin.groups().offsets(group))
                        .forEach((partition, offset) -> committed
                                .computeIfAbsent(partition, key -> new TreeMap<>())
                                .put(group.group(), offset));
            }
            groups.checkComplete();
        } catch (ApiException e) {
            console.err().println("The plan may lack groups: " + Untrusted.visible(String.valueOf(e.getMessage())));
        }
        return committed;
    }

    private void execute(Admin admin, AdoptionPlan plan, List<Adoption> adoptions, Console console) {
        adoptions.forEach(adoption -> adoption.choose(admin));
        for (String name : plan.topics()) {
            Futures.await(plan.creation(name)
                    .map(admin::createTopic)
                    .orElseGet(() -> admin.configs()
                            .alter(ConfigResource.topic(name), Map.of(TopicConfig.UNCONFIRMED, "true"), Set.of())));
        }
        for (Adoption adoption : adoptions) {
            TopicPartition target = adoption.target();
            TopicDescription known = await(admin, target, partition -> true);
            int epoch = adoption.replaceLogs(
                    admin, known.id(), known.partitions().get(target.partition()), plan.highestEpoch(adoption));
            await(admin, target, partition -> partition.leaderEpoch() >= epoch);
            // Log recovery may have cut a damaged end.
            LogText.print(
                    List.of("Broker %d leads %s in epoch %d: %s"
                            .formatted(
                                    adoption.log().broker(),
                                    target,
                                    epoch,
                                    LogText.content(adoption.present(admin.strays())))),
                    console);
        }
    }

    /** The topic, once the metadata has its partition in this state. */
    private TopicDescription await(Admin admin, TopicPartition id, Predicate<PartitionDescription> state) {
        for (int i = 0; i < MAX_POLLS; i++) {
            for (TopicDescription found : Futures.await(admin.topics())) {
                List<PartitionDescription> partitions = found.partitions();
                if (found.name().equals(id.topic())
                        && partitions.size() > id.partition()
                        && state.test(partitions.get(id.partition()))) {
                    return found;
                }
            }
            pause.sleep(POLL_INTERVAL);
        }
        throw new Failure("the metadata of the brokers does not show the change of " + id);
    }
}
