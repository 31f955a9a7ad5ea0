/** The tests' own plug-ins. They run inside of a broker of either kind, and know only the JDK, kafka-clients and this package. */
package com.example.plugins;
