package dev.millrace.system.releases;

import java.io.IOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileElement;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CompoundElement;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Interfaces;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Superclass;
import java.lang.classfile.attribute.ExceptionsAttribute;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.lang.classfile.attribute.PermittedSubclassesAttribute;
import java.lang.classfile.attribute.SignatureAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.constant.ClassDesc;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the Java API of a build: the public types of `client` and `plugin`, and every type that a
/// program can reach from them through signatures, supertypes, nested types and sealed subtypes.
final class PublicClasses {
  private static final Pattern OWN_TYPE = Pattern.compile("dev/millrace/[\\w/$]+");

  /// Every call can throw this exception, although no signature declares it.
  private static final String FAILURE = "dev/millrace/base/MillraceException";

  private PublicClasses() {}

  static void addTo(Offer offer, Path launcher) throws IOException {
    Map<String, ClassModel> classes = BuildClasses.under(launcher, "dev/millrace");
    classes.values().removeIf(type -> !isVisible(type.flags()));
    Deque<String> pending = new ArrayDeque<>(List.of(FAILURE));
    classes.keySet().stream()
        .filter(name -> name.matches("dev/millrace/(client|plugin)/.*"))
        .forEach(pending::add);
    Map<String, ClassModel> reached = new TreeMap<>();
    while (!pending.isEmpty()) {
      String name = pending.remove();
      ClassModel type = classes.get(name);
      if (type != null
          && classes.containsKey(name.split("\\$", -1)[0])
          && reached.put(name, type) == null) {
        signatures(type)
            .flatMap(text -> OWN_TYPE.matcher(text).results())
            .forEach(found -> pending.add(found.group()));
      }
    }
    reached.forEach((name, type) -> add(offer, "class " + name.replace('/', '.'), type));
  }

  /// The names and signatures that a class, or one part of it, exposes to other packages.
  private static Stream<String> signatures(ClassFileElement element) {
    return switch (element) {
      case ClassModel type -> parts(type);
      case FieldModel field when isVisible(field.flags()) ->
          Stream.concat(Stream.of(field.fieldType().stringValue()), parts(field));
      case MethodModel method when isVisible(method.flags()) ->
          Stream.concat(Stream.of(method.methodType().stringValue()), parts(method));
      case SignatureAttribute generic -> Stream.of(generic.signature().stringValue());
      case Superclass parent -> names(List.of(parent.superclassEntry()));
      case Interfaces parents -> names(parents.interfaces());
      case ExceptionsAttribute thrown -> names(thrown.exceptions());
      case NestMembersAttribute nested -> names(nested.nestMembers());
      case PermittedSubclassesAttribute subtypes -> names(subtypes.permittedSubclasses());
      default -> Stream.empty();
    };
  }

  private static Stream<String> parts(CompoundElement<?> element) {
    return element.elementStream().flatMap(PublicClasses::signatures);
  }

  private static Stream<String> names(List<ClassEntry> types) {
    return types.stream().map(ClassEntry::asInternalName);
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
