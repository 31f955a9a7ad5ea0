/** The client libraries as a program sees them: their API beside that of each release, and the examples of the manual. */
@NullMarked
package io.moldau.libraries;

import org.jspecify.annotations.NullMarked;
