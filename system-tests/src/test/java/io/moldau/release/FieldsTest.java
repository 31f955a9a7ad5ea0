package io.moldau.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FieldsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a":1}          | {"a":2,"b":3}           | true
            {"a":1}          | {"a":null}              | true
            {"a":null}       | {"a":{"b":1}}           | true
            {"a":[]}         | {"a":["x"]}             | true
            {"a":1} {"b":1}  | {"b":1} {"a":1}         | true
            {"a":1,"b":1}    | {"a":1}                 | false
            {"a":null}       | {"ab":1}                | false
            {"a":1}          | {"a":"1"}               | false
            [{"a":1}]        | [{"a":"1"},{"a":null}]  | false
            {"a":"x"}        | {"a":["x"]}             | false
            [{"a":1}]        | {"a":1}                 | false
            [{"a":1}]        | []                      | false
            """)
    void aFieldMayComeButNotGoOrChangeItsType(String released, String now, boolean isKept) throws IOException {
        Fields before = new Fields();
        before.add("x", released);
        Fields after = new Fields();
        after.add("x", now);
        assertThat(before.lines().stream().allMatch(after::has)).isEqualTo(isKept);
    }
}
