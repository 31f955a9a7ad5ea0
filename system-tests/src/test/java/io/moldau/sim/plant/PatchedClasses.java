package io.moldau.sim.plant;

import java.io.IOException;
import javassist.CannotCompileException;
import javassist.ClassPool;
import javassist.CtMethod;
import javassist.NotFoundException;

/** Loads Moldau's classes a second time, with each {@link FormerLoss} behind a switch. */
public final class PatchedClasses extends ClassLoader {

    /** The system property that names the loss in force. */
    public static final String SWITCH = "sim.planted";

    private final ClassPool pool = new ClassPool(true);

    /** Fails if a patch no longer fits its method. */
    public PatchedClasses() throws NotFoundException, CannotCompileException {
        super(PatchedClasses.class.getClassLoader());
        pool.importPackage("java.util.concurrent");
        pool.importPackage("io.moldau.broker.log.store");
        for (FormerLoss loss : FormerLoss.values()) {
            for (FormerLoss.Patch patch : loss.patches) {
                CtMethod method = pool.getMethod(patch.className(), patch.method());
                String code = "if (\"%s\".equals(System.getProperty(\"%s\"))) { %s }"
                        .formatted(loss, SWITCH, patch.statement());
                if (patch.isAtEnd()) {
                    method.insertAfter(code);
                } else {
                    method.insertBefore(code);
                }
            }
        }
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> loaded = name.startsWith("io.moldau.") ? findLoadedClass(name) : super.loadClass(name, resolve);
        return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try {
            byte[] code = pool.get(name).toBytecode();
            return defineClass(name, code, 0, code.length);
        } catch (NotFoundException | IOException | CannotCompileException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
