package io.moldau.sim.plant;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatches;
import java.nio.ByteBuffer;

/** A leader gives a compressed message the offset of its first record, as a batch has it, and not that of its last. */
public final class MisnumbersMessages extends FrameEditor {
    public MisnumbersMessages() {
        super(ApiKey.FETCH);
    }

    @Override
    ApiMessage editResponse(String from, String to, ApiMessage request, ApiMessage response) {
        FetchRequest fetch = (FetchRequest) request;
        if (fetch.replicaId() < 0 && fetch.replicaState().replicaId() < 0) {
            ((FetchResponse) response)
                    .responses()
                    .forEach(topic -> topic.partitions().forEach(partition -> {
                        if (partition.records() instanceof MemoryRecords records) {
                            misnumber(records.buffer().nioBuffer());
                        }
                    }));
        }
        return response;
    }

    private static void misnumber(ByteBuffer messages) {
        for (var each = new RecordBatches(messages); each.next(); ) {
            messages.putLong(each.batch().position(), each.batch().baseOffset());
        }
    }
}
