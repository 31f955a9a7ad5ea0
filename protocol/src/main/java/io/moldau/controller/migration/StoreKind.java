package io.moldau.controller.migration;

/** The two kinds of metadata store. It is in the protocol's module, so that the admin client needs no controller. */
public enum StoreKind {
    ZOOKEEPER("ZooKeeper"),
    QUORUM("the quorum");

    private final String title;

    StoreKind(String title) {
        this.title = title;
    }

    /** The name within a sentence. */
    @Override
    public String toString() {
        return title;
    }
}
