/** Internal. Runs the brokers of a test, in a class loader of their own that sees none of the test's libraries. */
@NullMarked
package io.moldau.embedded.runtime;

import org.jspecify.annotations.NullMarked;
