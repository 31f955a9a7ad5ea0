package io.moldau.broker.inspect.rules.datalog;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the names and the types in one rule, and that it is safe: each variable takes its values from rows or
 * constants.
 */
final class RuleCheck {
    private final Map<String, Signature> signatures;

    /** The types of the variables that are bound so far, by slot. */
    private final Map<Integer, ValueType> types = new HashMap<>();

    private RuleCheck(Map<String, Signature> signatures) {
        this.signatures = signatures;
    }

    /** Throws {@link InvalidRulesException} at the first mistake. */
    static void check(Rule rule, Map<String, Signature> signatures) {
        RuleCheck check = new RuleCheck(signatures);
        rule.atoms().stream().filter(atom -> !atom.isNegated()).forEach(check::checkAtom);
        check.bindByConstraints(rule.constraints());
        rule.constraints().forEach(check::checkConstraint);
        rule.atoms().stream().filter(Atom::isNegated).forEach(check::checkAtom);
        check.checkHead(rule);
    }

    private void checkAtom(Atom atom) {
        Signature signature = signature(atom.relation(), atom.at());
        if (atom.arguments().stream().allMatch(argument -> argument.column() == null)) {
            requireArity(signature, atom.arguments().size(), atom.at());
        } else {
            checkColumnNames(atom, signature);
        }
        atom.terms(signature).forEach((column, term) -> {
            if (!atom.isNegated() && term instanceof Term.Variable variable) {
                types.putIfAbsent(variable.slot(), signature.typeOf(column));
            }
            requireType(term, signature.typeOf(column));
        });
    }

    private static void checkColumnNames(Atom atom, Signature signature) {
        Set<String> named = new HashSet<>();
        for (Atom.Argument argument : atom.arguments()) {
            String column = argument.column();
            if (column == null) {
                throw new InvalidRulesException(argument.at(), "name the columns of all arguments, or of none");
            } else if (!signature.columns().contains(column)) {
                throw new InvalidRulesException(
                        argument.at(),
                        "%s has no column %s; it has %s".formatted(signature.name(), column, signature.columns()));
            } else if (!named.add(column)) {
                throw new InvalidRulesException(argument.at(), "the column " + column + " is named twice");
            }
        }
    }

    private void bindByConstraints(List<Constraint> constraints) {
        int boundBefore;
        do {
            boundBefore = types.size();
            for (Constraint constraint : constraints) {
                Term.Variable variable = constraint.binds(types.keySet());
                if (variable != null) {
                    types.put(
                            variable.slot(),
                            constraint.operator() == Constraint.Operator.IN
                                    ? ValueType.INTEGER
                                    : typeOf(constraint.right()));
                }
            }
        } while (types.size() > boundBefore);
    }

    private void checkConstraint(Constraint constraint) {
        ValueType right = typeOf(constraint.right());
        ValueType left = typeOf(constraint.left());
        boolean fits = switch (constraint.operator()) {
            case EQUAL, NOT_EQUAL -> left == right;
            case IN, NOT_IN -> left == ValueType.INTEGER && right == ValueType.ARRAY;
            case LESS, AT_MOST, GREATER, AT_LEAST ->
                (left.isNumber() && right.isNumber()) || (left == ValueType.TEXT && right == ValueType.TEXT);
        };
        if (!fits) {
            throw new InvalidRulesException(
                    constraint.at(), "'%s' does not apply to %s and %s".formatted(constraint.operator(), left, right));
        }
    }

    private void checkHead(Rule rule) {
        Signature signature = signature(rule.relation(), rule.at());
        requireArity(signature, rule.head().size(), rule.at());
        for (int i = 0; i < rule.head().size(); i++) {
            requireType(rule.head().get(i), signature.types().get(i));
        }
        Rule.Aggregate aggregate = rule.aggregate();
        if (aggregate != null) {
            Term argument = rule.head().get(aggregate.column());
            if (aggregate.aggregator() == Rule.Aggregator.SUM || typeOf(argument) != ValueType.TEXT) {
                numberTypeOf(argument);
            }
        }
    }

    private ValueType typeOf(Term term) {
        if (term instanceof Term.Constant constant) {
            return constant.type();
        }
        if (term instanceof Term.Concatenation concatenation) {
            concatenation.parts().forEach(this::typeOf);
            return ValueType.TEXT;
        }
        if (term instanceof Term.Arithmetic arithmetic) {
            ValueType left = numberTypeOf(arithmetic.left());
            return left == numberTypeOf(arithmetic.right()) ? left : ValueType.REAL;
        }
        Term.Variable variable = (Term.Variable) term;
        ValueType type = types.get(variable.slot());
        if (type == null) {
            throw new InvalidRulesException(
                    term.at(),
                    variable.name() + " is not bound: it must occur in an atom without 'not', or left of '=' or 'in'");
        }
        return type;
    }

    private ValueType numberTypeOf(Term term) {
        ValueType type = typeOf(term);
        if (!type.isNumber()) {
            throw new InvalidRulesException(term.at(), "expected a number, found " + type);
        }
        return type;
    }

    private void requireType(Term term, ValueType expected) {
        ValueType type = typeOf(term);
        if (type != expected) {
            throw new InvalidRulesException(term.at(), "expected " + expected + ", found " + type);
        }
    }

    private static void requireArity(Signature signature, int arguments, Position at) {
        if (arguments != signature.columns().size()) {
            throw new InvalidRulesException(
                    at,
                    "%s needs one argument for each of %s, and has %d"
                            .formatted(signature.name(), signature.columns(), arguments));
        }
    }

    private Signature signature(String relation, Position at) {
        Signature signature = signatures.get(relation);
        if (signature == null) {
            throw new InvalidRulesException(at, "there is no relation " + relation);
        }
        return signature;
    }
}
