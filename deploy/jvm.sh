# shellcheck shell=sh
# The options of the JVM, separated by spaces. A run and the training of its AOT cache must use the same
# options. Sets `jvm_options` and `quick_options`.

# The heap is small and fixed: every stream is bounded, so files of any size pass through it. Serial GC
# without a perf-data file needs the least memory and starts fastest. The log settings keep the JVM's
# own warnings, for example about an unusable AOT cache, out of the command's output. Language and
# country are fixed, so that numbers look the same everywhere.
jvm_options="-Xms32m -Xmx256m -XX:MaxDirectMemorySize=256m -XX:+UseSerialGC
  -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError
  -XX:-CreateCoredumpOnCrash -XX:ReplayDataFile=/dev/null -XX:+DisplayVMOutputToStderr
  -XX:AOTMode=auto -Xlog:disable -Xlog:all=error:stderr -Xlog:aot=off:stderr -Xlog:cds=off:stderr
  --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
  -Dfile.encoding=UTF-8 -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8
  -Duser.language=en -Duser.country=US"

# Java uses the processor's instructions for AES-GCM only after it has optimized this method, which takes
# thousands of calls. Until then it is 50 times slower, and each call is a whole frame.
jvm_options="$jvm_options -XX:CompileCommand=quiet
  -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.GaloisCounterMode::implGCMCrypt,0.001"

# Without this option, Java searches every jar for a selector provider before it uses its own.
if [ -d /proc/self ]; then # Linux
  jvm_options="$jvm_options -Djava.nio.channels.spi.SelectorProvider=sun.nio.ch.EPollSelectorProvider"
fi

# A command that only talks to a running node moves bytes from a socket to a file. The JVM's quick
# compiler is enough for that, and the optimizing one would take more time than it saves. (The price:
# MD5 runs at half its speed when a folder is put again.) A command that opens the home itself to read
# its catalog also takes a fifth less time with these options.
quick_options="$jvm_options -XX:TieredStopAtLevel=1"

# Java takes the encoding of file names and arguments only from the locale. Every system has C.UTF-8. The
# caller's locale may be C, or one that is not installed on this machine.
if [ -n "${LC_ALL:-}" ]; then
  export LC_ALL=C.UTF-8
else
  export LC_CTYPE=C.UTF-8
fi
