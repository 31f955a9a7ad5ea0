package io.moldau.http;

import io.moldau.admin.Admin;
import java.util.Map;

/** A visitor who reaches the cluster through a given client. */
record FakeVisitor(String name, Admin admin) implements Visitor {

    FakeVisitor(Admin admin) {
        this("", admin);
    }

    @Override
    public Map<String, String> clientProperties() {
        return Map.of();
    }
}
