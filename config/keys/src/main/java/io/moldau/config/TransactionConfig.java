package io.moldau.config;

/**
 * What transactional producers may ask for, and how long transactional ids are kept.
 *
 * @param log how coordinators read and write the transaction log
 * @param maxTimeoutMs the longest timeout that a producer may ask for
 * @param abortIntervalMs how often the coordinator checks for timed-out transactions
 * @param idExpirationMs how long a transactional id without an open transaction is kept after its last use
 * @param idExpirationIntervalMs how often the coordinator checks for expired ids
 */
public record TransactionConfig(
        CoordinatorConfig log, int maxTimeoutMs, int abortIntervalMs, int idExpirationMs, int idExpirationIntervalMs) {

    static TransactionConfig of(Settings settings) {
        return new TransactionConfig(
                CoordinatorConfig.of(settings, "transaction.state.log.load.buffer.size"),
                settings.getInt("transaction.max.timeout.ms"),
                settings.getInt("transaction.abort.timed.out.transaction.cleanup.interval.ms"),
                settings.getInt("transactional.id.expiration.ms"),
                settings.getInt("transaction.remove.expired.transaction.cleanup.interval.ms"));
    }
}
