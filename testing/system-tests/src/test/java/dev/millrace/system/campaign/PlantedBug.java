package dev.millrace.system.campaign;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/// Bugs that show that the campaign can fail. A Java agent puts one into the nodes as they load its
/// class, so the product has no switch for them.
public enum PlantedBug {
  /// A storage node acknowledges a chunk without syncing it.
  NO_SYNC("dev/millrace/volumes/ChannelFile", "sync"),
  /// A master answers queries from its own copy, without the read barrier.
  NO_BARRIER("dev/millrace/catalog/raft/ReplicatedCatalog", "query"),
  /// A version that is removed still counts for its quota.
  NO_REFUND("dev/millrace/catalog/state/UsageCounter", "charge");

  private final String className;
  private final String methodName;

  PlantedBug(String className, String methodName) {
    this.className = className;
    this.methodName = methodName;
  }

  /// The entry of the agent.
  ///
  /// @param file the class with the bug
  public static void premain(String file, Instrumentation instrumentation) throws IOException {
    byte[] patched = Files.readAllBytes(Path.of(file));
    String target = ClassFile.of().parse(patched).thisClass().asInternalName();
    instrumentation.addTransformer(
        new ClassFileTransformer() {
          @Override
          public byte @Nullable [] transform(
              ClassLoader loader,
              String name,
              Class<?> redefined,
              ProtectionDomain domain,
              byte[] bytes) {
            return target.equals(name) ? patched : null;
          }
        });
  }

  /// Writes the agent, and returns the options of the JVM that load it.
  String javaOptions(Path folder) throws IOException {
    var manifest = new Manifest();
    Attributes main = manifest.getMainAttributes();
    main.putValue("Manifest-Version", "1.0");
    main.putValue("Premain-Class", PlantedBug.class.getName());
    main.putValue(
        "Class-Path",
        PlantedBug.class.getProtectionDomain().getCodeSource().getLocation().toString());
    Path jar = folder.resolve("agent.jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    return "-XX:AOTMode=off -javaagent:"
        + jar
        + "="
        + Files.write(folder.resolve("bug.class"), patchedClass());
  }

  byte[] patchedClass() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(
            PlantedBug.class.getResourceAsStream("/" + className + ".class"), className)) {
      // The JVM refuses the names of variables that only unreachable code has.
      ClassModel model =
          ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG).parse(in.readAllBytes());
      Predicate<MethodModel> chosen = method -> method.methodName().equalsString(methodName);
      MethodModel method = model.methods().stream().filter(chosen).findFirst().orElseThrow();
      var prefix =
          new CodeTransform() {
            @Override
            public void atStart(CodeBuilder code) {
              returnEarly(code, method.methodTypeSymbol());
            }

            @Override
            public void accept(CodeBuilder code, CodeElement element) {
              code.with(element);
            }
          };
      return ClassFile.of()
          .transformClass(model, ClassTransform.transformingMethodBodies(chosen, prefix));
    }
  }

  private void returnEarly(CodeBuilder code, MethodTypeDesc type) {
    switch (this) {
      case NO_SYNC -> code.return_();
      case NO_BARRIER -> {
        // return replica().catalog().query(query);
        ClassDesc replica = ClassDesc.of("dev.millrace.catalog.raft.Replica");
        ClassDesc catalog = ClassDesc.of("dev.millrace.catalog.raft.RaftCatalog");
        code.aload(0)
            .invokevirtual(
                ClassDesc.ofInternalName(className), "replica", MethodTypeDesc.of(replica))
            .invokevirtual(replica, "catalog", MethodTypeDesc.of(catalog))
            .aload(1)
            .invokevirtual(catalog, "query", type)
            .areturn();
      }
      // if (!added) return;
      case NO_REFUND -> code.iload(2).ifThen(Opcode.IFEQ, CodeBuilder::return_);
    }
  }
}
