package io.moldau.broker.inspect.rules.datalog;

import io.moldau.broker.inspect.rules.datalog.Lexer.Token;
import io.moldau.broker.inspect.rules.datalog.Lexer.TokenType;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the statements of one rule file by recursive descent.
 *
 * <pre>{@code
 * declaration = ("relation" | "invariant" | "gauge") name "(" name ":" type, ... ")" [text] "."
 * rule        = name "(" (term | aggregator "(" [term] ")"), ... ")" [":-" (atom | constraint), ...] "."
 * atom        = ["not"] ["previous"] name "(" [name ":"] (Variable | constant | "_"), ... ")"
 * constraint  = term ("=" | "!=" | "<" | "<=" | ">" | ">=" | "in" | "not" "in") term
 * }</pre>
 */
final class Parser {
    /** Bounds the depth of every recursion over a rule, here and in its evaluation. */
    private static final int MAX_STATEMENT_TOKENS = 500;

    private static final Set<String> KEYWORDS =
            Set.of("relation", "invariant", "gauge", "not", "previous", "in", "true", "false");
    private static final Pattern NAME = Pattern.compile("[a-z0-9_]{1,64}");

    private final Lexer lexer;
    private Token token;

    // Of the current statement.
    private final Map<String, Integer> slots = new HashMap<>();
    private int tokens;

    Parser(String file, String text) {
        this.lexer = new Lexer(file, text);
        this.token = lexer.next();
    }

    /** Passes on each statement, or throws {@link InvalidRulesException} at the first mistake. */
    void parse(Consumer<Declaration> declarations, Consumer<Rule> rules) {
        while (token.type() != TokenType.END) {
            slots.clear();
            tokens = 0;
            Declaration.Purpose purpose = acceptOneOf(Declaration.Purpose.values());
            if (purpose != null) {
                declarations.accept(declaration(purpose));
            } else {
                rules.accept(rule());
            }
            expect(".");
        }
    }

    private Declaration declaration(Declaration.Purpose purpose) {
        Position at = token.at();
        String name = relationName();
        List<String> columns = new ArrayList<>();
        List<ValueType> types = new ArrayList<>();
        inParentheses(() -> {
            if (columns.contains(token.text())) {
                throw new InvalidRulesException(token.at(), "the column " + token.text() + " is declared twice");
            }
            columns.add(columnName());
            ValueType type = acceptOneOf(ValueType.values());
            if (type == null) {
                throw expected("one of the types " + List.of(ValueType.values()));
            }
            types.add(type);
        });
        if (purpose == Declaration.Purpose.GAUGE && !types.get(types.size() - 1).isNumber()) {
            throw new InvalidRulesException(at, "the last column of a gauge is its value, and must be a number");
        }
        String meaning = token.type() == TokenType.TEXT ? advance().unquoted() : "";
        return new Declaration(purpose, new Signature(name, List.copyOf(columns), List.copyOf(types)), meaning, at);
    }

    private Rule rule() {
        Position at = token.at();
        String relation = relationName();
        List<Term> head = new ArrayList<>();
        List<Rule.Aggregate> aggregates = new ArrayList<>();
        inParentheses(() -> {
            Rule.Aggregator aggregator = acceptOneOf(Rule.Aggregator.values());
            if (aggregator != null) {
                aggregates.add(new Rule.Aggregate(aggregator, head.size()));
            }
            head.add(aggregator == null ? term() : argumentOf(aggregator));
        });
        if (aggregates.size() > 1) {
            throw new InvalidRulesException(at, "a rule has at most one aggregate");
        }
        List<Atom> atoms = new ArrayList<>();
        List<Constraint> constraints = new ArrayList<>();
        if (accept(":-")) {
            do {
                if (isAtName()) {
                    atoms.add(atom());
                } else {
                    constraints.add(constraint());
                }
            } while (accept(","));
        }
        return new Rule(
                relation, head, aggregates.isEmpty() ? null : aggregates.get(0), atoms, constraints, slots.size(), at);
    }

    /** A count is a sum of ones. */
    private Term argumentOf(Rule.Aggregator aggregator) {
        expect("(");
        Term argument =
                aggregator == Rule.Aggregator.COUNT ? new Term.Constant(1L, ValueType.INTEGER, token.at()) : term();
        expect(")");
        return argument;
    }

    private Atom atom() {
        boolean isNegated = accept("not");
        boolean isPrevious = accept("previous");
        Position at = token.at();
        String relation = relationName();
        List<Atom.Argument> arguments = new ArrayList<>();
        inParentheses(() -> {
            Position start = token.at();
            String column = isAtName() ? columnName() : null;
            arguments.add(new Atom.Argument(column, accept("_") ? null : variableOrConstant(), start));
        });
        return new Atom(relation, isNegated, isPrevious, arguments, at);
    }

    private Constraint constraint() {
        Term left = term();
        Position at = token.at();
        if (accept("not")) {
            expect("in");
            return new Constraint(left, Constraint.Operator.NOT_IN, term(), at);
        }
        Constraint.Operator operator = acceptOneOf(Constraint.Operator.values());
        if (operator == null) {
            throw expected("one of " + List.of(Constraint.Operator.values()));
        }
        return new Constraint(left, operator, term(), at);
    }

    private Term term() {
        Position at = token.at();
        List<Term> parts = new ArrayList<>();
        do {
            parts.add(sum());
        } while (accept("||"));
        return parts.size() == 1 ? parts.get(0) : new Term.Concatenation(parts, at);
    }

    private Term sum() {
        return leftAssociative(Set.of("+", "-"), this::product);
    }

    private Term product() {
        return leftAssociative(Set.of("*", "/", "%"), this::factor);
    }

    private Term leftAssociative(Set<String> operators, Supplier<Term> operand) {
        Term term = operand.get();
        while (operators.contains(token.text())) {
            Token operator = advance();
            term = new Term.Arithmetic(term, operator.text().charAt(0), operand.get(), operator.at());
        }
        return term;
    }

    private Term factor() {
        if (!accept("(")) {
            return variableOrConstant();
        }
        Term inner = term();
        expect(")");
        return inner;
    }

    private Term variableOrConstant() {
        Position at = token.at();
        if (token.type() == TokenType.VARIABLE) {
            String name = advance().text();
            return new Term.Variable(name, slots.computeIfAbsent(name, first -> slots.size()), at);
        } else if (token.type() == TokenType.TEXT) {
            return new Term.Constant(advance().unquoted(), ValueType.TEXT, at);
        } else if (isAtBoolean()) {
            return new Term.Constant(Boolean.valueOf(advance().text()), ValueType.BOOLEAN, at);
        }
        return number(accept("-") ? "-" : "", at);
    }

    private Term number(String sign, Position at) {
        if (token.type() == TokenType.INTEGER) {
            BigInteger value = new BigInteger(sign + advance().text());
            if (value.bitLength() < Long.SIZE) {
                return new Term.Constant(value.longValue(), ValueType.INTEGER, at);
            }
        } else if (token.type() == TokenType.REAL) {
            Double value = ValueType.real(Double.parseDouble(sign + advance().text()));
            if (value != null) {
                return new Term.Constant(value, ValueType.REAL, at);
            }
        } else {
            throw expected(sign.isEmpty() ? "a variable or a constant" : "a number");
        }
        throw new InvalidRulesException(at, "this number is too large");
    }

    private String relationName() {
        if (KEYWORDS.contains(token.text())) {
            throw expected("the name of a relation");
        }
        return name("the name of a relation");
    }

    private String columnName() {
        String column = name("the name of a column");
        if (!accept(":")) {
            throw expected("':' after the column " + column + " (a variable begins with a capital letter)");
        }
        return column;
    }

    private String name(String what) {
        if (!isAtName()) {
            throw expected(what);
        }
        if (!NAME.matcher(token.text()).matches()) {
            throw expected("a name that matches " + NAME);
        }
        return advance().text();
    }

    private boolean isAtName() {
        return token.type() == TokenType.NAME && !isAtBoolean();
    }

    private boolean isAtBoolean() {
        return token.text().equals("true") || token.text().equals("false");
    }

    private void inParentheses(Runnable element) {
        expect("(");
        do {
            element.run();
        } while (accept(","));
        expect(")");
    }

    private <T> @Nullable T acceptOneOf(T[] choices) {
        for (T choice : choices) {
            if (accept(choice.toString())) {
                return choice;
            }
        }
        return null;
    }

    private boolean accept(String text) {
        boolean isThere = token.text().equals(text);
        if (isThere) {
            advance();
        }
        return isThere;
    }

    private void expect(String text) {
        if (!accept(text)) {
            throw expected("'" + text + "'");
        }
    }

    private Token advance() {
        if (++tokens > MAX_STATEMENT_TOKENS) {
            throw new InvalidRulesException(token.at(), "a statement has at most " + MAX_STATEMENT_TOKENS + " tokens");
        }
        Token passed = token;
        token = lexer.next();
        return passed;
    }

    private InvalidRulesException expected(String what) {
        return new InvalidRulesException(token.at(), "expected " + what + ", found " + token);
    }
}
