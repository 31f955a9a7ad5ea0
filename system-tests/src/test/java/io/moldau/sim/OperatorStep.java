package io.moldau.sim;

import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.restore.Resumption;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What an operator does to a {@link SmallCluster}, by mistake or on advice. A step names roles, not brokers. A broker
 * whose files change is killed for that, and runs afterwards if it ran before.
 */
enum OperatorStep {
    KILL_LEADER(
            true,
            on -> on.cluster().leader().isPresent(),
            on -> on.cluster().lastLeader().hold()),
    KILL_FOLLOWER(
            true,
            on -> on.runningFollower().isPresent(),
            on -> on.runningFollower().ifPresent(SimNode::hold)),
    START_ALL(true, Operations::isAnyDown, Operations::startAll),

    EMPTY_LEADER_DISK(true, on -> on.hasLog(Whom.LEADER), on -> on.removeFile(Whom.LEADER, "")),
    EMPTY_FOLLOWER_DISK(true, on -> on.hasLog(Whom.FOLLOWER), on -> on.removeFile(Whom.FOLLOWER, "")),
    OLD_LEADER_DISK(true, on -> on.hasOldDisk(Whom.LEADER), on -> on.restoreDisk(Whom.LEADER)),
    OLD_FOLLOWER_DISK(true, on -> on.hasOldDisk(Whom.FOLLOWER), on -> on.restoreDisk(Whom.FOLLOWER)),
    /** With its indexes, as one who makes room does it. */
    REMOVE_FIRST_SEGMENT(true, Operations::hasSealedSegment, on -> on.removeSegment(true)),
    /** A release without tiering runs once, and takes the first segment for the start of the log. */
    RUN_OLD_RELEASE(true, on -> on.hasFile(TierFile.NAME), Operations::runOldRelease),

    /** ZooKeeper loses its data, and the operator runs {@code moldau recover}. */
    LOSE_STORE(true, on -> true, Operations::loseStore),
    OLD_STORE(true, on -> true, Operations::restoreStore),

    /** The bucket fails every request, until the end. */
    BUCKET_DOWN(true, Operations::isBucketUsual, Operations::failBucket),
    /** The brokers restart with an empty bucket, until the end or {@link #RIGHT_BUCKET}. */
    WRONG_BUCKET(true, Operations::isBucketUsual, Operations::displaceBucket),
    RIGHT_BUCKET(true, on -> on.isTiered() && !on.isBucketUsual(), Operations::mendBucket),
    OLD_BUCKET(true, Operations::isBucketUsual, Operations::restoreBucket),
    LOSE_BUCKET(true, Operations::isBucketUsual, on -> on.removeObjects("")),

    /** A copy of the cluster with the same bucket takes writes beside the original. */
    CLONE_WRITES(true, Operations::canClone, on -> on.runClone(SmallCluster::write)),

    /** Starts a replica that is out of sync, if none runs. */
    ELECT_UNCLEAN(true, Operations::canElect, Operations::electUncleanly),
    /** Moves the replicas of the brokers that are down to a spare one; if all run, that of the leader. */
    REASSIGN(true, Operations::canReassign, Operations::reassign),
    RECOVER(true, Operations::canRecover, Operations::recover),
    CONFIRM(true, Operations::canConfirm, Operations::confirm),
    /** Of the strays, the one that reaches furthest. */
    ADOPT(true, Operations::canAdopt, Operations::adopt),
    /** With {@code --from-backup}, unless a clone has run. */
    OWN_BUCKET(true, Operations::isContested, on -> on.ownBucket(true)),
    RESTORE_TOPIC(true, Operations::canRestoreTopic, Operations::restoreTopic),
    LEAD_WITHOUT_BUCKET(true, on -> on.cluster().hasAlarm(Resumption.ALARM), Operations::leadWithoutBucket),
    /** A broker no longer waits for the volume of a directory that was empty. */
    GIVE_UP_VOLUME(true, on -> !on.awaitingVolumes().isEmpty(), Operations::giveUpVolumes),
    CANCEL_REASSIGNMENT(true, Operations::isMoving, Operations::cancelReassignment),
    LOWER_MINIMUM(true, Operations::isBelowMinimum, Operations::lowerMinimum),

    STOP_LEADER(false, on -> on.cluster().leader().isPresent(), Operations::stopLeader),
    KILL_ALL(
            false,
            on -> on.cluster().running().size() > 1,
            on -> on.cluster().running().forEach(SimNode::hold)),
    EMPTY_ALL_DISKS(false, on -> on.hasLog(Whom.FOLLOWER), on -> on.removeFile(Whom.ALL, "")),
    OLD_ALL_DISKS(false, on -> on.hasOldDisk(Whom.FOLLOWER), on -> on.restoreDisk(Whom.ALL)),
    REMOVE_LAST_SEGMENT(false, Operations::hasSealedSegment, on -> on.removeSegment(false)),
    REMOVE_PARTITION(false, on -> on.hasLog(Whom.ONE), on -> on.removeFile(Whom.ONE, SmallCluster.ID.toString())),
    REMOVE_TIER_FILE(false, on -> on.hasFile(TierFile.NAME), on -> on.removeOfLog(TierFile.NAME)),
    REMOVE_EPOCHS(false, on -> on.hasFile(Operations.EPOCHS), on -> on.removeOfLog(Operations.EPOCHS)),
    REMOVE_HIGH_WATERMARKS(
            false, on -> on.hasLog(Whom.ONE), on -> on.removeFile(Whom.ONE, OffsetCheckpoint.HIGH_WATERMARKS)),
    LOSE_SEGMENT_OBJECTS(false, Operations::isBucketUsual, on -> on.removeObjects(".log")),
    LOSE_MANIFEST(false, Operations::isBucketUsual, on -> on.removeObjects(RemotePartition.MANIFEST)),
    /** The operator mistakes a clone for a backup, or a backup for a clone. */
    OWN_BUCKET_WRONGLY(false, Operations::isContested, on -> on.ownBucket(false)),
    CLONE_DELETES_TOPIC(false, Operations::canClone, on -> on.runClone(Operations::deleteTopic)),
    /** While the original is stopped, a clone on other machines deletes all records, and then the topic. */
    CLONE_DELETES_ALONE(false, Operations::canClone, Operations::runCloneAlone),
    /** The user orders all but the last two records deleted. */
    DELETE_RECORDS(false, on -> on.cluster().leader().isPresent(), Operations::deleteRecords);

    /** The brokers whose files a step changes. */
    enum Whom {
        /** The one that leads, or has led last. */
        LEADER,
        FOLLOWER,
        /** A follower, as a leader that restarts becomes one; the leader if it is the only replica. */
        ONE,
        ALL
    }

    /** Whether the longest sequences have it. Each of the others is a variant of a basic step, or an order of the user. */
    private final boolean isBasic;

    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    private final Predicate<Operations> applies;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Consumer<Operations> action;

    OperatorStep(boolean isBasic, Predicate<Operations> applies, Consumer<Operations> action) {
        this.isBasic = isBasic;
        this.applies = applies;
        this.action = action;
    }

    static List<OperatorStep> basic() {
        return Stream.of(values()).filter(step -> step.isBasic).toList();
    }

    /** Whether the step can be taken now. Changes nothing. */
    boolean appliesTo(Operations operations) {
        return applies.test(operations);
    }

    void take(Operations operations) {
        action.accept(operations);
    }
}
