package io.moldau.controller.store.raft;

import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.message.quorum.Command;
import io.moldau.protocol.message.quorum.OpAction;
import io.moldau.protocol.message.quorum.OpData;
import io.moldau.protocol.message.quorum.TransactionData;
import java.util.List;

/** Converts between the store's transactions and a {@link Command}. */
final class Commands {
    private Commands() {}

    static Command.Commit commit(long sessionId, long sequence, List<List<StoreOp>> transactions) {
        return new Command.Commit(
                sessionId,
                sequence,
                transactions.stream()
                        .map(ops -> new TransactionData(Codec.map(ops, op -> new OpData(op.path(), action(op)))))
                        .toList());
    }

    static List<List<StoreOp>> transactions(Command.Commit commit) {
        return Codec.map(commit.transactions(), transaction -> Codec.map(transaction.ops(), Commands::op));
    }

    /** Throws an {@code InvalidFrameException} for a command that no broker proposes. */
    static void check(Command command) {
        if (command instanceof Command.Open open) {
            Member.of(open.owner());
        } else if (command instanceof Command.Commit commit) {
            // A larger command might be appended, and then fit into no request or no snapshot.
            long bytes = transactions(commit).stream()
                    .flatMap(List::stream)
                    .mapToLong(StoreOp::sizeBytes)
                    .sum();
            Codec.require(
                    bytes <= SessionRequests.MAX_BYTES && commit.transactions().size() <= SessionRequests.MAX_OPS,
                    "too large a command");
        }
    }

    private static OpAction action(StoreOp op) {
        if (op instanceof StoreOp.Create create) {
            return new OpAction.Create(create.data(), create.lifetime().name());
        } else if (op instanceof StoreOp.SetData set) {
            return new OpAction.SetData(set.data(), set.expectedVersion());
        } else if (op instanceof StoreOp.Delete delete) {
            return new OpAction.Delete(delete.expectedVersion());
        } else if (op instanceof StoreOp.Check check) {
            return new OpAction.Check(check.expectedVersion());
        }
        return new OpAction.RaiseCzxid(((StoreOp.RaiseCzxid) op).floor());
    }

    private static StoreOp op(OpData op) {
        String path = op.path();
        Codec.require(path.length() <= RaftMetadataStore.MAX_PATH_LENGTH, "too long a path");
        if (op.action() instanceof OpAction.Create create) {
            return new StoreOp.Create(path, create.data(), Codec.constant(create.lifetime(), StoreOp.Lifetime.class));
        } else if (op.action() instanceof OpAction.SetData set) {
            return new StoreOp.SetData(path, set.data(), set.expectedVersion());
        } else if (op.action() instanceof OpAction.Delete delete) {
            return new StoreOp.Delete(path, delete.expectedVersion());
        } else if (op.action() instanceof OpAction.Check check) {
            return new StoreOp.Check(path, check.expectedVersion());
        }
        return new StoreOp.RaiseCzxid(path, ((OpAction.RaiseCzxid) op.action()).floor());
    }
}
