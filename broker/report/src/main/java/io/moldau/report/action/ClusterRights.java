package io.moldau.report.action;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;

/** Lets a preview show a refusal by ACLs, for requests that cannot be sent for validation only. */
final class ClusterRights {

    private ClusterRights() {}

    /** Throws what a change would throw if the client may not alter the cluster. A Kafka controller cannot say. */
    static void requireAlter(Admin admin) {
        try {
            Futures.await(admin.partitions().planUncleanElection(List.of()));
        } catch (ApiException e) {
            if (e.error() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
        }
    }
}
