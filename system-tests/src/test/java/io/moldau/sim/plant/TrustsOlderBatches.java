package io.moldau.sim.plant;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AddPartitionsToTxnRequest;
import io.moldau.protocol.message.AddPartitionsToTxnResponse;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnResult;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import io.moldau.protocol.message.ApiMessage;

/**
 * Leaders believe that a producer has added the partition of each batch in the older protocol of transactions. One whose
 * transaction version is lowered as it commits has not, so the partition gets no marker.
 */
public final class TrustsOlderBatches extends FrameEditor {

    /** The coordinator knows no id with this suffix, and so adds nothing. */
    private static final String UNKNOWN = "?";

    public TrustsOlderBatches() {
        super(ApiKey.ADD_PARTITIONS_TO_TXN);
    }

    @Override
    ApiMessage editRequest(String from, String to, ApiMessage request) {
        AddPartitionsToTxnRequest asked = (AddPartitionsToTxnRequest) request;
        return Rows.with(
                asked,
                "transactions",
                asked.transactions().stream()
                        .map(each -> each.verifyOnly()
                                ? Rows.with(each, "transactionalId", each.transactionalId() + UNKNOWN)
                                : each)
                        .toList());
    }

    @Override
    ApiMessage editResponse(String from, String to, ApiMessage request, ApiMessage response) {
        AddPartitionsToTxnResponse answer = (AddPartitionsToTxnResponse) response;
        return Rows.with(
                answer,
                "resultsByTransaction",
                answer.resultsByTransaction().stream()
                        .map(result -> result.transactionalId().endsWith(UNKNOWN) ? verified(result) : result)
                        .toList());
    }

    private static AddPartitionsToTxnResult verified(AddPartitionsToTxnResult result) {
        return new AddPartitionsToTxnResult(
                result.transactionalId().replace(UNKNOWN, ""),
                result.topicResults().stream()
                        .map(topic -> new AddPartitionsToTxnTopicResult(
                                topic.name(),
                                topic.resultsByPartition().stream()
                                        .map(each -> Rows.with(each, "partitionErrorCode", ErrorCode.NONE.code()))
                                        .toList()))
                        .toList());
    }
}
