package io.moldau.http;

import io.moldau.admin.Admin;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Accepts every user with the password "right". */
final class FakeLogin implements Login {

    final List<FakeAccount> accounts = new ArrayList<>();
    int attempts;

    /** An account without a cluster. */
    static final class FakeAccount implements Account {
        private final String name;
        boolean isClosed;

        /** What the next verifications throw. */
        @Nullable
        RuntimeException problem;

        FakeAccount(String name) {
            this.name = name;
        }

        @Override
        public Admin admin() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Map<String, String> clientProperties() {
            return Map.of();
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public void verify() {
            if (problem != null) {
                throw problem;
            }
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    @Override
    public List<String> mechanisms() {
        return List.of("SCRAM-SHA-512");
    }

    @Override
    public Account open(Credentials credentials) {
        attempts++;
        if (!credentials.password().equals("right")) {
            throw new HttpException(HttpResponseStatus.UNAUTHORIZED, "wrong");
        }
        FakeAccount account = new FakeAccount(credentials.user());
        accounts.add(account);
        return account;
    }
}
