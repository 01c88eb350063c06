package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

const lineWidth = 80

// printable escapes what a terminal would interpret: control characters, including newlines,
// and invisible formatting such as right-to-left overrides.
func printable(text string) string {
	var out strings.Builder
	for _, r := range text {
		if unicode.IsGraphic(r) {
			out.WriteRune(r)
		} else {
			out.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return out.String()
}

// printableLines is printable for a text that may have several lines.
func printableLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = printable(line)
	}
	return strings.Join(lines, "\n")
}

// printWrapped prints a paragraph after a prefix, and aligns its further lines with the first.
func printWrapped(w io.Writer, prefix, text string) {
	line, empty := printable(prefix), true
	indent := strings.Repeat(" ", utf8.RuneCountInString(line))
	for word := range strings.FieldsSeq(printable(text)) {
		switch {
		case empty:
			line, empty = line+word, false
		case utf8.RuneCountInString(line+word) < lineWidth:
			line += " " + word
		default:
			fmt.Fprintln(w, line)
			line = indent + word
		}
	}
	fmt.Fprintln(w, line)
}

// printJSON also escapes the control characters above ASCII, which encoding/json leaves alone.
func printJSON(w io.Writer, value any) error {
	var text, out strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		return err
	}
	for _, r := range text.String() {
		if r == '\n' || unicode.IsGraphic(r) {
			out.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	_, err := io.WriteString(w, out.String())
	return err
}

func printNotice(w io.Writer, notice string) {
	if notice != "" {
		fmt.Fprintln(w, "warning:", printable(notice))
	}
}
