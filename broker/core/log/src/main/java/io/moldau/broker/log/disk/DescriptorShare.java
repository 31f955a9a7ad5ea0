package io.moldau.broker.log.disk;

/** What the files of a disk leave of the process's descriptors. Any thread. */
public interface DescriptorShare {

    /** Of a disk whose files need no descriptors. */
    DescriptorShare UNLIMITED = new DescriptorShare() {
        @Override
        public int connections() {
            return Integer.MAX_VALUE;
        }

        @Override
        public void onShortage(Runnable listener) {}
    };

    /** How many connections a broker may accept; at least 1. */
    int connections();

    /** Sets what runs, on the thread that opens a file, when the process has no descriptor for it. It must not block. */
    void onShortage(Runnable listener);
}
