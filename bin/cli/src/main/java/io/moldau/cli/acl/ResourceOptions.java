package io.moldau.cli.acl;

import io.moldau.admin.AclAdmin;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.report.AclReport;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** The options that name the resources of ACLs; each may be repeated. */
public final class ResourceOptions {

    @Option(names = "--topic", paramLabel = "<name>", description = "A topic; '*' for all")
    private List<String> topics = List.of();

    @Option(names = "--group", paramLabel = "<name>", description = "A group; '*' for all")
    private List<String> groups = List.of();

    @Option(names = "--transactional-id", paramLabel = "<id>", description = "A transactional id; '*' for all")
    private List<String> transactionalIds = List.of();

    @Option(names = "--delegation-token", paramLabel = "<id>", description = "A delegation token; '*' for all")
    private List<String> tokens = List.of();

    @Option(
            names = "--user-principal",
            paramLabel = "<principal>",
            description = "An owner of delegation tokens, such as User:alice")
    private List<String> owners = List.of();

    @Option(names = "--cluster", description = "The cluster")
    private boolean cluster;

    /** The named resources as patterns of one type, perhaps none. The cluster is never a prefix. */
    public List<ResourcePattern> patterns(PatternType patternType) {
        SortedSet<ResourcePattern> patterns = new TreeSet<>();
        Map.of(
                        ResourceType.TOPIC,
                        topics,
                        ResourceType.GROUP,
                        groups,
                        ResourceType.TRANSACTIONAL_ID,
                        transactionalIds,
                        ResourceType.DELEGATION_TOKEN,
                        tokens,
                        ResourceType.USER,
                        owners)
                .forEach((type, names) ->
                        names.forEach(name -> patterns.add(new ResourcePattern(type, name.strip(), patternType))));
        if (cluster) {
            patterns.add(ResourcePattern.CLUSTER);
        }
        return List.copyOf(patterns);
    }

    /**
     * Like {@link #patterns}, for a command that needs a resource.
     *
     * @throws Failure if there is none
     */
    public List<ResourcePattern> required(PatternType patternType) {
        List<ResourcePattern> patterns = patterns(patternType);
        if (patterns.isEmpty()) {
            throw new Failure("name a resource: --topic, --group, --transactional-id, --cluster, --delegation-token"
                    + " or --user-principal");
        }
        return patterns;
    }

    /** The ACLs of the named resources, or all ACLs if none is named; each once, sorted. */
    public List<AclBinding> list(AclAdmin acls, PatternType patternType) {
        return AclReport.find(
                acls, patterns(patternType).stream().map(AclFilter::of).toList());
    }
}
