package dev.millrace.system.releases;

import java.io.IOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/// Reads the classes and members of a build that code in other packages can link against.
final class PublicClasses {
  private PublicClasses() {}

  /// @param folder of a package, such as `dev/millrace/client`
  static void addTo(Offer offer, Path launcher, String folder) throws IOException {
    Map<String, ClassModel> classes = BuildClasses.under(launcher, folder);
    classes.values().removeIf(type -> !isVisible(type.flags()));
    classes.forEach((name, type) -> {
      if (classes.containsKey(name.split("\\$", -1)[0])) {
        add(offer, "class " + name.replace('/', '.'), type);
      }
    });
  }

  private static void add(Offer offer, String subject, ClassModel type) {
    offer.add(subject, has(type.flags(), ClassFile.ACC_INTERFACE) ? "an interface" : "a class");
    type.interfaces().forEach(other -> offer.add(subject, "is " + name(other.asSymbol())));
    for (FieldModel field : type.fields()) {
      if (isVisible(field.flags())) {
        offer.add(subject, member(field.fieldName() + "", field.fieldTypeSymbol(), field.flags()));
      }
    }
    for (MethodModel method : type.methods()) {
      if (isVisible(method.flags())) {
        String call =
            method.methodTypeSymbol().parameterList().stream()
                .map(PublicClasses::name)
                .collect(Collectors.joining(", ", method.methodName() + "(", ")"));
        offer.add(subject, member(call, method.methodTypeSymbol().returnType(), method.flags()));
      }
    }
  }

  private static String member(String name, ClassDesc type, AccessFlags flags) {
    return (has(flags, ClassFile.ACC_STATIC) ? "static " : "") + name + ": " + name(type);
  }

  /// A type of Millrace keeps its package, so that a move is noticed.
  private static String name(ClassDesc type) {
    String ours = "dev.millrace.";
    return type.packageName().startsWith(ours)
        ? type.packageName().substring(ours.length()) + "." + type.displayName()
        : type.displayName();
  }

  private static boolean isVisible(AccessFlags flags) {
    return has(flags, ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED)
        && !has(flags, ClassFile.ACC_SYNTHETIC);
  }

  private static boolean has(AccessFlags flags, int mask) {
    return (flags.flagsMask() & mask) != 0;
  }
}
