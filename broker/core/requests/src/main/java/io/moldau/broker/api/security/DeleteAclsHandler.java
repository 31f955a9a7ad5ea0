package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.broker.security.acl.AclImage;
import io.moldau.controller.store.AclNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DeleteAclsRequest;
import io.moldau.protocol.message.DeleteAclsRequest.DeleteAclsFilter;
import io.moldau.protocol.message.DeleteAclsResponse;
import io.moldau.protocol.message.DeleteAclsResponse.DeleteAclsFilterResult;
import io.moldau.protocol.message.DeleteAclsResponse.DeleteAclsMatchingAcl;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclConstant;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Deletes the ACLs that filters select, on any broker, and lists each under its first filter (KIP-140). */
public final class DeleteAclsHandler implements ApiHandler<DeleteAclsRequest> {

    /** Bounds the memory of a request in which many filters select many patterns each. */
    private static final int MAX_SELECTED_PATTERNS = 200_000;

    private final @Nullable AclFeed acls;
    private final Loop storeLoop;

    /** @param acls null on a broker without an authorizer, which answers SECURITY_DISABLED */
    public DeleteAclsHandler(@Nullable AclFeed acls, Loop storeLoop) {
        this.acls = acls;
        this.storeLoop = storeLoop;
    }

    @Override
    public void handle(Request request, DeleteAclsRequest message) {
        AclFeed feed = acls;
        if (feed == null) {
            throw new ApiException(ErrorCode.SECURITY_DISABLED);
        }

        List<AclFilter> filters =
                message.filters().stream().map(DeleteAclsHandler::filter).toList();
        Map<ResourcePattern, Deletion> deletions = new TreeMap<>();
        int selected = 0;
        for (int i = 0; i < filters.size(); i++) {
            List<ResourcePattern> patterns = patterns(filters.get(i), feed.image());
            selected += patterns.size();
            if (selected > MAX_SELECTED_PATTERNS) {
                throw new ApiException(ErrorCode.INVALID_REQUEST, "the filters select too much; send fewer at once");
            }
            for (ResourcePattern pattern : patterns) {
                deletions
                        .computeIfAbsent(pattern, key -> new Deletion())
                        .filters
                        .put(i, filters.get(i));
            }
        }
        request.on(storeLoop)
                .run(() -> feed.update(
                        deletions.keySet(),
                        (pattern, entries) -> {
                            if (request.isAwaited()) {
                                Objects.requireNonNull(deletions.get(pattern)).edit(pattern, entries);
                            }
                        },
                        errors -> request.respond(response(filters.size(), deletions, errors))));
        request.parked();
    }

    private static AclFilter filter(DeleteAclsFilter filter) {
        return new AclFilter(
                AclConstant.of(ResourceType.class, filter.resourceTypeFilter()),
                filter.resourceNameFilter(),
                AclConstant.of(PatternType.class, filter.patternTypeFilter()),
                filter.principalFilter(),
                filter.hostFilter(),
                AclConstant.of(AclOperation.class, filter.operation()),
                AclConstant.of(PermissionType.class, filter.permissionType()));
    }

    /** A pattern that the filter names in full need not be in the image: another broker may just have added it. */
    private static List<ResourcePattern> patterns(AclFilter filter, AclImage image) {
        String name = filter.name();
        Stream<ResourcePattern> candidates =
                name == null || filter.type() == ResourceType.ANY || filter.patternType() == PatternType.MATCH
                        ? image.patterns()
                        : Stream.of(PatternType.LITERAL, PatternType.PREFIXED)
                                .map(patternType -> new ResourcePattern(filter.type(), name, patternType))
                                .filter(AclNode::isStorable);
        return candidates.filter(filter::matches).toList();
    }

    /** The filters that apply to one pattern, and what they deleted, both by the index of the filter in the request. */
    private static final class Deletion {
        final Map<Integer, AclFilter> filters = new TreeMap<>();
        final Map<Integer, List<AclEntry>> deleted = new TreeMap<>();

        void edit(ResourcePattern pattern, Set<AclEntry> entries) {
            filters.forEach((place, filter) -> {
                List<AclEntry> selected = entries.stream()
                        .filter(entry -> filter.matches(new AclBinding(pattern, entry)))
                        .toList();
                selected.forEach(entries::remove);
                deleted.put(place, selected);
            });
        }
    }

    private static DeleteAclsResponse response(
            int filters, Map<ResourcePattern, Deletion> deletions, Map<ResourcePattern, ApiException> errors) {
        Map<Integer, ApiException> failed = new HashMap<>();
        Map<Integer, List<DeleteAclsMatchingAcl>> matching = new HashMap<>();
        deletions.forEach((pattern, deletion) -> {
            ApiException error = errors.get(pattern);
            if (error != null) {
                deletion.filters.keySet().forEach(place -> failed.put(place, error));
                return;
            }
            deletion.deleted.forEach((place, entries) -> entries.forEach(entry ->
                    matching.computeIfAbsent(place, key -> new ArrayList<>()).add(matching(pattern, entry))));
        });
        return DeleteAclsResponse.builder()
                .filterResults(IntStream.range(0, filters)
                        .mapToObj(place -> result(failed.get(place), matching.getOrDefault(place, List.of())))
                        .toList())
                .build();
    }

    private static DeleteAclsMatchingAcl matching(ResourcePattern pattern, AclEntry entry) {
        return new DeleteAclsMatchingAcl(
                ErrorCode.NONE.code(),
                null,
                pattern.type().code(),
                pattern.name(),
                pattern.patternType().code(),
                entry.principal(),
                entry.host(),
                entry.operation().code(),
                entry.permission().code());
    }

    private static DeleteAclsFilterResult result(@Nullable ApiException error, List<DeleteAclsMatchingAcl> deleted) {
        return error == null
                ? new DeleteAclsFilterResult(ErrorCode.NONE.code(), null, deleted)
                : new DeleteAclsFilterResult(error.error().code(), error.getMessage(), deleted);
    }

    @Override
    public ApiMessage failure(DeleteAclsRequest message, ApiException error) {
        return DeleteAclsResponse.builder()
                .filterResults(Collections.nCopies(message.filters().size(), result(error, List.of())))
                .build();
    }
}
