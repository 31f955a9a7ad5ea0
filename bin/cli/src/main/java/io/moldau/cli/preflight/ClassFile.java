package io.moldau.cli.preflight;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * What the methods of a compiled class refer to. Names of classes have slashes, as in the file.
 *
 * @param supertypes the superclass and the interfaces
 * @param methods by name and descriptor
 */
record ClassFile(List<String> supertypes, Map<String, Code> methods) {

    /** Code that catches one of these expects that a class may be missing. */
    private static final Set<String> ABSENCE =
            Set.of("java/lang/NoClassDefFoundError", "java/lang/LinkageError", "java/lang/ClassNotFoundException");

    /**
     * A class that an instruction loads.
     *
     * @param method the name and descriptor of what it calls, if anything
     * @param isVirtual whether a subclass may answer the call
     */
    record Use(String type, @Nullable String method, boolean isVirtual) {}

    /**
     * The body of a method.
     *
     * @param uses without those whose absence it catches
     * @param texts its constants, among which are the names of the classes that it looks for
     */
    record Code(List<Use> uses, List<String> texts) {}

    /** @throws RuntimeException of any type if the file is damaged */
    static ClassFile parse(byte[] bytes) {
        ClassReader reader = new ClassReader(bytes);
        List<String> supertypes = new ArrayList<>(List.of(reader.getInterfaces()));
        if (reader.getSuperName() != null) {
            supertypes.add(0, reader.getSuperName());
        }
        Map<String, Code> methods = new LinkedHashMap<>();
        reader.accept(
                new ClassVisitor(Opcodes.ASM9) {
                    @Override
                    public @Nullable MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        Code code = new Code(new ArrayList<>(), new ArrayList<>());
                        methods.put(name + descriptor, code);
                        return new Instructions(code);
                    }
                },
                ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        return new ClassFile(supertypes, methods);
    }

    private static final class Instructions extends MethodVisitor {
        private final Code code;
        private final Map<Label, List<Label>> guardEnds = new HashMap<>();

        /** The ends of the guarded blocks around the current instruction. */
        private final Set<Label> guards = new HashSet<>();

        Instructions(Code code) {
            super(Opcodes.ASM9);
            this.code = code;
        }

        @Override
        public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
            if (type != null && ABSENCE.contains(type)) {
                guardEnds.computeIfAbsent(start, any -> new ArrayList<>()).add(end);
            } else if (type != null) {
                use(type, null, false);
            }
        }

        @Override
        public void visitLabel(Label label) {
            guards.remove(label);
            guards.addAll(guardEnds.getOrDefault(label, List.of()));
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            use(type, null, false);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            use(owner, null, false);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            use(owner, name + descriptor, opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            visitLdcInsn(Type.getReturnType(descriptor));
            List.of(arguments).forEach(this::visitLdcInsn);
        }

        @Override
        public void visitLdcInsn(Object constant) {
            if (constant instanceof String text) {
                code.texts().add(text);
            } else if (constant instanceof Type type && type.getSort() == Type.OBJECT) {
                use(type.getInternalName(), null, false);
            } else if (constant instanceof Handle handle) {
                int kind = handle.getTag();
                use(
                        handle.getOwner(),
                        handle.getName() + handle.getDesc(),
                        kind == Opcodes.H_INVOKEVIRTUAL || kind == Opcodes.H_INVOKEINTERFACE);
            }
        }

        private void use(String type, @Nullable String method, boolean isVirtual) {
            if (guards.isEmpty() && !type.startsWith("[")) {
                code.uses().add(new Use(type, method, isVirtual));
            }
        }
    }
}
