/** The plug-ins of a broker as the core sees them: calls off the loops, with deadlines and counts. The port of each kind lies in the package that uses it. */
@NullMarked
package io.moldau.broker.plugin;

import org.jspecify.annotations.NullMarked;
