package io.moldau.broker.api.rules;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.inspect.rules.RuleReport;
import io.moldau.broker.inspect.rules.Rules;
import io.moldau.broker.inspect.rules.datalog.Declaration;
import io.moldau.broker.inspect.rules.datalog.Derived;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeRulesRequest;
import io.moldau.protocol.message.DescribeRulesResponse;
import io.moldau.protocol.message.DescribeRulesResponse.DerivedRelation;
import io.moldau.protocol.message.DescribeRulesResponse.RuleFile;
import java.util.ArrayList;
import java.util.List;

/** Describes the rule files, the derived relations and the violations of invariants. Texts and violations may name any
 * topic or group, so a client without Alter on the cluster gets only names and counts. An API of Moldau's own. */
public record DescribeRulesHandler(Rules rules) implements PermittingHandler<DescribeRulesRequest, Boolean> {
    /** For each invariant; a query lists all. */
    private static final int MAX_VIOLATIONS = 20;

    @Override
    public Boolean permit(Access access, Request request, DescribeRulesRequest message) {
        return access.allowsQuietly(Permission.ALTER_CLUSTER);
    }

    @Override
    public void handle(Request request, DescribeRulesRequest message, Boolean seesAll) {

        RuleReport report = rules.report();
        List<RuleFile> files = new ArrayList<>();
        List<DerivedRelation> relations = new ArrayList<>();
        rules.ruleSet().ifPresent(inForce -> {
            inForce.files().forEach((name, text) -> files.add(new RuleFile(name, seesAll ? text : null)));
            for (Declaration declaration : inForce.program().declarations()) {
                Derived derived = report.find(declaration.name())
                        .orElseGet(() -> new Derived(declaration, List.of(), "not evaluated"));
                relations.add(describe(derived, seesAll));
            }
        });
        request.respond(new DescribeRulesResponse(ErrorCode.NONE.code(), report.gaps(), files, relations));
    }

    private static DerivedRelation describe(Derived derived, boolean seesAll) {
        Declaration declaration = derived.declaration();
        boolean showsRows = seesAll && declaration.purpose() == Declaration.Purpose.INVARIANT;
        return new DerivedRelation(
                declaration.name(),
                declaration.at().file(),
                declaration.purpose().toString(),
                declaration.meaning(),
                derived.failure(),
                derived.rows().size(),
                RuleReport.describe(derived, showsRows ? MAX_VIOLATIONS : 0));
    }

    @Override
    public ApiMessage failure(DescribeRulesRequest message, ApiException error) {
        return DescribeRulesResponse.builder().errorCode(error.error().code()).build();
    }
}
