package io.moldau.cli.perf;

import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.config.ProducerConfig;
import io.moldau.producer.Producer;
import io.moldau.producer.Producers;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code moldau perf produce}. */
@Command(
        description = {
            "Writes records to a topic as fast as it can, or at a given rate. Prints the throughput, and the",
            "latency until records are acknowledged, with --rate from the time at which each was due."
        })
public final class PerfProduce implements Callable<Integer> {

    @Mixin
    private TargetOptions target = new TargetOptions();

    @Mixin
    private LoadOptions load = new LoadOptions();

    @Mixin
    private FormatOption format = new FormatOption();

    private final Console console;
    private final AdminFactory admins;

    /** A command that prints its result to {@code console}. */
    public PerfProduce(Console console, AdminFactory admins) {
        this.console = console;
        this.admins = admins;
    }

    @Override
    public Integer call() {
        Load workload = new Load(target.topic(), load.records(), Load.letters(load.size()), load.rate(0), 0);
        target.partitions(console, admins);
        try (Producer<byte[], byte[]> producer = Producers.open(
                ProducerConfig.of(target.properties(console)), (topic, key) -> key, (topic, value) -> value)) {
            print(workload.run(producer, 1, each -> console.err().println(each.line(true)), this::print));
        }
        return 0;
    }

    private void print(Measurement total) {
        total.print(true, format.format(), console.out());
    }
}
