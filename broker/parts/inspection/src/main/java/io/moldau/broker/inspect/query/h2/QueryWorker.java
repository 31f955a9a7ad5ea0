package io.moldau.broker.inspect.query.h2;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.h2.api.ErrorCode;
import org.h2.jdbc.JdbcException;

/** The program of the query worker: answers requests from its standard input until that ends. */
public final class QueryWorker {
    private static final Path OOM_SCORE = Path.of("/proc/self/oom_score_adj");
    private static final String KILL_FIRST = "1000";

    /** H2 says this of every unknown table, because it does not count relations as tables. */
    private static final String NO_STORED_TABLES = " (this database is empty)";

    private QueryWorker() {}

    /** Reads on one thread and evaluates on another, so that it notices the end of its broker during a query too. */
    public static void main(String[] arguments) throws IOException {
        DataInputStream in = new DataInputStream(System.in);
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
        System.setOut(System.err);
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            System.err.println(error);
            Runtime.getRuntime().halt(1);
        });
        preferForOomKill();
        Executor evaluator = Executors.newSingleThreadExecutor();
        try {
            while (true) {
                WorkerRequest request = WorkerRequest.read(in);
                evaluator.execute(() -> respond(request, out));
            }
        } catch (EOFException e) {
            Runtime.getRuntime().halt(0);
        }
    }

    /** When the machine runs out of memory, Linux would otherwise kill the larger process, which is the broker. */
    private static void preferForOomKill() {
        try {
            Files.writeString(OOM_SCORE, KILL_FIRST);
        } catch (IOException e) {
            // Other systems have no such setting.
        }
    }

    private static void respond(WorkerRequest request, DataOutputStream out) {
        try {
            answer(request).write(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static WorkerResponse answer(WorkerRequest request) {
        try (H2Database database = new H2Database(request.tables())) {
            return request.isResolving()
                    ? WorkerResponse.ofNames(database.resolve(request.sql()))
                    : new WorkerResponse("", database.evaluate(request.sql(), request.maxRows(), request.maxBytes()));
        } catch (SQLException e) {
            return WorkerResponse.ofError(explain(e));
        } catch (StackOverflowError e) {
            return WorkerResponse.ofError("the query is nested too deeply");
        }
    }

    private static String explain(SQLException error) {
        String message =
                error instanceof JdbcException ofH2 ? ofH2.getOriginalMessage() : String.valueOf(error.getMessage());
        return switch (error.getErrorCode()) {
            case ErrorCode.TABLE_OR_VIEW_NOT_FOUND_DATABASE_EMPTY_1, ErrorCode.COLUMN_NOT_FOUND_1 ->
                message.replace(NO_STORED_TABLES, "") + "; moldau schema lists the relations and their columns";
            case ErrorCode.ADMIN_RIGHTS_REQUIRED, ErrorCode.NOT_ENOUGH_RIGHTS_FOR_1 ->
                "a query may only read relations";
            default -> message;
        };
    }
}
