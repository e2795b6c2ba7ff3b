# The functions that replace those of the vDSO, 128 bytes each, in the order of FUNCTIONS in x86_64.rs. They are copied
# to the page after three words: the monotonic time, the lead of the wall clock, and the reads that are left before a
# thread has to make a real call.
.pushsection .rodata
.globl QUORATE_CLOCK_CODE
.hidden QUORATE_CLOCK_CODE
QUORATE_CLOCK_CODE:
.Lquorate_code:

.macro quorate_read_clock
    lea rcx, [rip + .Lquorate_code - 4096]
    dec qword ptr [rcx + 16]
    js 9f
    add qword ptr [rcx], 50
    mov rax, [rcx]
.endm

.macro quorate_divide by
    xor edx, edx
    mov ecx, \by
    div rcx
.endm

.macro quorate_real_call number
9:  mov eax, \number
    syscall
    ret
.endm

# clock_gettime. The masks have a bit for each clock that is known here, and for each wall clock.
    cmp edi, 7
    ja 9f
    mov eax, 0xf3
    bt eax, edi
    jnc 9f
    quorate_read_clock
    mov edx, 0x21
    bt edx, edi
    jnc 2f
    add rax, [rcx + 8]
2:  quorate_divide 1000000000
    mov [rsi], rax
    mov [rsi + 8], rdx
    xor eax, eax
    ret
    quorate_real_call 228

# gettimeofday
.org .Lquorate_code + 128
    test rdi, rdi
    jz 9f
    quorate_read_clock
    add rax, [rcx + 8]
    quorate_divide 1000000000
    mov [rdi], rax
    mov eax, edx
    quorate_divide 1000
    mov [rdi + 8], rax
    xor eax, eax
    test rsi, rsi
    jz 2f
    mov [rsi], rax
2:  ret
    quorate_real_call 96

# time
.org .Lquorate_code + 256
    quorate_read_clock
    add rax, [rcx + 8]
    quorate_divide 1000000000
    test rdi, rdi
    jz 2f
    mov [rdi], rax
2:  ret
    quorate_real_call 201

# getcpu
.org .Lquorate_code + 384
    xor eax, eax
    test rdi, rdi
    jz 2f
    mov [rdi], eax
2:  test rsi, rsi
    jz 3f
    mov [rsi], eax
3:  ret

# clock_getres
.org .Lquorate_code + 512
    quorate_real_call 229

# getrandom answers ENOSYS, upon which its callers make the real call.
.org .Lquorate_code + 640
    mov rax, -38
    ret

.org .Lquorate_code + 768

# The shortcut of a call, which may change only rcx, r11 and the flags. After the three words of the clock, the page has
# the calls that are left in this turn, the number of descriptors with shortcuts, four words with a bit for each that was
# written to, and a word of allowed calls for each.
# Two addresses follow each copy of this code: that of the original instruction, and that after it.
.globl QUORATE_SHORTCUT_CODE
.hidden QUORATE_SHORTCUT_CODE
QUORATE_SHORTCUT_CODE:
.Lquorate_shortcut:
    movabs r11, {image}
    cmp rdi, [r11 + 32]
    jae 9f
    cmp rax, {send_at_once}
    jae 9f
    mov ecx, eax
    cmp eax, 44 # sendto
    jne 2f
    test r10b, 0x40 # MSG_DONTWAIT
    jz 2f
    mov ecx, {send_at_once}
2:  bt [r11 + 72 + 8 * rdi], rcx
    jnc 9f
    dec qword ptr [r11 + 24]
    js 9f
    test eax, eax # read
    jz 3f
    cmp eax, 45 # recvfrom
    je 3f
    bts [r11 + 40], rdi
3:  movabs rcx, {mark}
    or rdi, rcx
    syscall
    mov edi, edi
    jmp [rip + .Lquorate_shortcut + 136]
9:  jmp [rip + .Lquorate_shortcut + 128]
.org .Lquorate_shortcut + 128
.popsection
