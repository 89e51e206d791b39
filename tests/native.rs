//! Native lines and routes by path.
