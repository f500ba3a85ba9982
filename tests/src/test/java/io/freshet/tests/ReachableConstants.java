// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Finds the string constants that given classes use, directly or through Kafka's libraries, from their bytecode.
 *
 * <p>Static initializers and methods that define keys do not count, because they only declare a key. All methods of an instantiated
 * class count, except in Kafka's configuration classes: there, only the accessors that are called do.
 */
@NullMarked
final class ReachableConstants {
    /** Kafka's clients have configurations of their own, with some of the same keys. */
    private static final String FOLLOWED = "(io/freshet|org/apache/kafka(?!/clients/))/.*";

    private static final String CONFIG_DEF = "org/apache/kafka/common/config/ConfigDef";

    /** Nodes are classes, {@code class#member} and constants. */
    private final Map<String, Set<String>> edges = new HashMap<>();

    private final Map<String, String> superclasses = new HashMap<>();

    private ReachableConstants() {}

    /** The result also contains the names of the reachable classes and members. */
    static Set<String> from(Collection<String> classNames) throws IOException {
        ReachableConstants graph = new ReachableConstants();
        Set<String> reached = new HashSet<>();
        Deque<String> waiting = new ArrayDeque<>();
        classNames.forEach(name -> waiting.add(name.replace('.', '/')));
        while (!waiting.isEmpty()) {
            String node = waiting.remove();
            if (reached.add(node)) {
                waiting.addAll(graph.successors(node));
            }
        }
        return reached;
    }

    private Set<String> successors(String node) throws IOException {
        String owner = node.split("#", 2)[0];
        if (!owner.matches(FOLLOWED)) {
            return Set.of();
        }
        if (!superclasses.containsKey(owner)) {
            try (InputStream bytes = ClassLoader.getSystemResourceAsStream(owner + ".class")) {
                if (bytes == null) {
                    return Set.of();
                }
                ClassReader reader = new ClassReader(bytes);
                superclasses.put(owner, reader.getSuperName());
                reader.accept(new Members(owner), ClassReader.SKIP_DEBUG);
            }
        }
        Set<String> next = new HashSet<>(edges.getOrDefault(node, Set.of()));
        if (node.equals(owner) || !edges.containsKey(node)) {
            next.add(superclasses.get(owner) + node.substring(owner.length()));
        }
        return next;
    }

    private Set<String> edgesOf(String node) {
        return edges.computeIfAbsent(node, key -> new HashSet<>());
    }

    private final class Members extends ClassVisitor {
        private final String owner;

        Members(String owner) {
            super(Opcodes.ASM9);
            this.owner = owner;
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] exceptions) {
            if (name.equals("<clinit>")) {
                return null;
            }
            String method = owner + "#" + name + descriptor;
            boolean isConfig = owner.matches("org/apache/kafka/.*Configs?");
            if (!isConfig) {
                edgesOf(owner).add(method);
            }
            return new Uses(edgesOf(method), isConfig && name.equals("<init>"));
        }
    }

    private final class Uses extends MethodVisitor {
        private final Set<String> used;
        /** Such a constructor copies each value to a field, so a key counts only if its field is read elsewhere. */
        private final boolean isConfigConstructor;

        private boolean definesKeys;

        Uses(Set<String> used, boolean isConfigConstructor) {
            super(Opcodes.ASM9);
            this.used = used;
            this.isConfigConstructor = isConfigConstructor;
        }

        @Override
        public void visitLdcInsn(Object value) {
            used.add(value.toString());
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            if (opcode == Opcodes.NEW) {
                used.add(type);
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode == Opcodes.PUTFIELD && isConfigConstructor) {
                edgesOf(owner + "#" + name).addAll(used);
                used.clear();
            } else if (opcode == Opcodes.GETFIELD && !isConfigConstructor) {
                used.add(owner + "#" + name);
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            definesKeys |= owner.equals(CONFIG_DEF) && name.startsWith("define");
            used.add(owner + "#" + name + descriptor);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle target) {
                    used.add(target.getOwner() + "#" + target.getName() + target.getDesc());
                }
            }
        }

        @Override
        public void visitEnd() {
            if (definesKeys) {
                used.clear();
            }
        }
    }
}
