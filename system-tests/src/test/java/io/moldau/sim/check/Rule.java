package io.moldau.sim.check;

/** The rules that must hold in a cluster, each with the message for a breach. */
public enum Rule {
    ONE_LEADER("two brokers lead in one epoch"),
    HIGH_WATERMARK_RISES("a high watermark fell within an epoch"),
    HIGH_WATERMARK_REPLICATED("a high watermark is above the end of an in-sync replica"),
    VISIBLE_HIGH_WATERMARK_RISES("a leader shows consumers a lower high watermark than an earlier leader may have"),
    LAST_STABLE_OFFSET_RISES("a leader shows consumers a lower last stable offset than an earlier leader"),
    COMMITTED_STAYS("a committed record is missing or has changed"),
    LAST_RECORD_OF_KEY_STAYS("a compacted log does not have the last committed record of a key"),
    RETAINED_STAYS("a log has lost records that its topic's settings retain"),
    FOLLOWER_HIGH_WATERMARK_TRAILS("a follower's high watermark is above all that was committed"),
    ACKNOWLEDGED_IS_COMMITTED("an acknowledged acks=all write is not committed"),
    METADATA_RISES("an epoch or a version in the metadata fell"),
    LATEST_CONTROLLER("a broker accepted metadata from a former controller"),
    LEADER_IN_SYNC("a leader is not in its ISR"),
    MAXIMAL_ISR("the stored ISR has a replica that the leader does not count as in sync"),
    COMMITTED_OFFSET_STAYS("a committed offset of a group was lost"),
    FETCHED_OFFSET_WAS_COMMITTED("a coordinator returned an offset that was never committed"),
    METADATA_IS_STORED("a broker's metadata differs from the store after the faults"),
    ONE_OWNER("two members of a group own one partition"),
    REPLAY_IS_MEMORY("a replay of a coordinator's log differs from its memory"),
    NO_FALSE_DAMAGE("a broker considers offsets damaged although no fault has damaged them"),
    RECORDS_IN_ORDER("a consumer skipped records or returned records twice"),
    READ_COMMITTED("a read_committed consumer returned another record than the next committed one"),
    CONVERTED_UNCHANGED("a client of an old record format got other records than were written"),
    ACKNOWLEDGED_ON_DISK("an acknowledged record that no user has ordered deleted is on no disk, nor in the bucket"),
    SURVIVORS_SERVED("an acknowledged record is on a replica's disk, but the leader does not have it"),
    SERVED_OR_LISTED("an acknowledged record still exists, but no consumer gets it and no listed stray has it"),
    BUCKET_WINS("a shorter log hides the records of the bucket, although no operator has chosen that log"),
    ONLY_OWN_RECORDS("a consumer has got a record that this cluster's producers did not write at that offset"),
    PREVIEW_IS_TRUE("a command has deleted more records than it announced"),
    LOSS_IS_REPORTED("health says healthy although consumers no longer get an acknowledged record"),
    MOVED_LOG_IS_WHOLE("a log differs from what it was in the log directory that it has left"),
    MOVE_ENDS("a move between log directories has not ended, or has left something behind"),
    FETCH_BLOCKS_NO_LOOP("a loop has waited for the disk to serve old records"),
    FAILURE_DENIES("a client was not denied although the authorizer has denied it or has failed"),
    HUNG_IS_REPLACED("a broker that hangs or is cut off still leads, or is in sync"),
    NO_NEEDLESS_FAILOVER("a leader or the controller has changed although no broker has failed"),
    WOKEN_LEADER_LOSES_NOTHING("a replaced leader has acknowledged a record after its return, and the record is lost"),
    MANIFEST_IS_WHOLE("a manifest has a gap or an overlap, or lists what the bucket does not have"),
    MANIFEST_RISES("a manifest has replaced one of a later generation or epoch"),
    UPLOADED_IS_COMMITTED("a manifest lists other batches than the committed ones"),
    BUCKET_HAS_THE_REST("an in-sync replica lacks records that no manifest lists"),
    RETENTION_KEEPS_LIMITS("a partition has lost records that its limits keep"),
    SEALED_IS_UPLOADED("a sealed segment is not uploaded after the faults"),
    RECORDS_RETURN("a replica lacks records although its topic is no longer tiered"),
    NO_ORPHAN_STAYS("objects or unfinished uploads that nothing needs stay after the faults"),
    BUCKET_DELAYS_NO_WRITE("a producer waits for the bucket"),
    TIME_FINDS_FIRST("a look-up by time has not found the first record of that time"),
    EACH_IS_DELIVERED("a share group has given up a record that is not accepted, rejected or over its limit"),
    DELIVERY_LIMIT("a record was delivered more often than its share group allows"),
    ONE_HOLDER("a leader has delivered a record that it had locked for a member"),
    FINISHED_STAYS("a record has come again after its acceptance or rejection was confirmed"),
    NO_ABORTED_DELIVERY("a read_committed share group has delivered an aborted record"),
    DEAD_LETTER_ARRIVES("a record that a share group has given up has no dead letter"),
    QUEUE_EMPTIES("a share group's start offset does not reach the end of the log after the faults"),
    HISTORY("the writes and reads of the clients contradict each other"),

    // The quorum: the first four are those of Figure 3 of the Raft paper.
    ELECTION_SAFETY("two members lead in one term"),
    LOG_MATCHING("two logs have an entry with the same index and term, and differ up to it"),
    LEADER_COMPLETENESS("a leader lacks an entry that was committed in an earlier term"),
    STATE_MACHINE_SAFETY("two members have applied different commands up to one index"),
    ONE_VOTE("a member has voted for two candidates in one term"),
    COMMITTED_ON_MAJORITY("an entry is committed before a majority of the voters has it on disk"),
    LINEARIZABLE("the requests to the metadata store are not linearizable");

    private final String words;

    Rule(String words) {
        this.words = words;
    }

    /** An error that ends the run: the rule does not hold. */
    public BrokenRuleError broken(Object where, String details) {
        return new BrokenRuleError(this, where + ": " + words + ": " + details);
    }
}
