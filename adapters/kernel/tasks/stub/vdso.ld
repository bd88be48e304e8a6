/* One segment that begins with the headers, as the kernel's has: Go takes offsets in the file for addresses. */
PHDRS {
  all PT_LOAD FILEHDR PHDRS FLAGS(5);
  dynamic PT_DYNAMIC FLAGS(4);
}
SECTIONS {
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :all
  .dynamic : { *(.dynamic) } :all :dynamic
  .text : { *(.text*) } :all
}
VERSION {
  LINUX_2.6 { global: __vdso_*; };
}
