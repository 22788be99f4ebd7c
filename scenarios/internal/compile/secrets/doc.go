// Package secrets keeps the values of Secrets out of reports, pages, stories and logs.
//
// A Set learns values from the text of scenarios and manifests (Scan) and from the store (AddSecret). Redact then replaces them in any
// text:
//
//   - A value in base64 or as a list of bytes is replaced everywhere.
//   - A value is replaced where it follows its key, as in "password: x" or "password=x".
//   - A value of four or more characters is replaced where it stands between quotes, or is the password of a URL.
//   - A value of eight or more characters is replaced everywhere, unless it is a word of fewer than twelve lower-case letters. The same applies to each
//     line of a value that has several, and to the beginning of a value that was truncated.
//
// The last two rules don't apply to a value that is also the name of an object, such as the user "postgres" of the StatefulSet
// "postgres". Replacing such names and ordinary words would make a report unreadable, and would show what the value is.
package secrets
