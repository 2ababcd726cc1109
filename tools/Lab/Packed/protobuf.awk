# Prints fields of a gRPC answer, separated by tabs. It reads the answer's bytes as `od -An -v -tu1` writes them.
# paths: the fields by their numbers, such as "1 2.1". A missing field is empty.
# each:  the number of a repeated field. The paths then start at its items, and each item gets a line.

{
    for (column = 1; column <= NF; column++)
        bytes[size++] = $column
}

function varint(    value, weight) {
    weight = 1
    do {
        value += bytes[at] % 128 * weight
        weight *= 128
    } while (bytes[at++] >= 128)
    return value
}

# Reads the field at the position 'at'. Its value is 'integer', or the bytes from 'start' to the new 'at'.
function read_field(    key, count) {
    key = varint()
    number = int(key / 8)
    is_integer = key % 8 == 0
    if (is_integer) {
        integer = varint()
        return
    }

    count = key % 8 == 2 ? varint() : key % 8 == 1 ? 8 : 4
    start = at
    at += count
}

function print_field(from, to, path,    dot) {
    dot = index(path, ".")
    for (at = from; at < to;) {
        read_field()
        if (number != (dot ? substr(path, 1, dot - 1) : path) + 0)
            continue

        if (dot)
            print_field(start, at, substr(path, dot + 1))
        else if (is_integer)
            printf "%d", integer
        else
            while (start < at)
                printf "%c", bytes[start++] + 0
        return
    }
}

function print_row(from, to,    count, names, i) {
    count = split(paths, names, " ")
    for (i = 1; i <= count; i++) {
        printf "%s", (i > 1 ? "\t" : "")
        print_field(from, to, names[i])
    }
}

END {
    header = 5
    if (!each)
        print_row(header, size)

    for (at = header; each && at < size; at = next_item) {
        read_field()
        next_item = at
        if (number == each) {
            print_row(start, at)
            print ""
        }
    }
}
